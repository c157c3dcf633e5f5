/**
 * The command {@code MIGRATE}, which moves keys to another server. The tools that import and export whole data sets are
 * in {@code server.migration}.
 *
 * <p>Uses {@code remote}, dumps and the services. Start reading at {@link
 * io.ringtail.server.command.migrate.MigrateCommand}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.migrate;

import org.jspecify.annotations.NullMarked;
