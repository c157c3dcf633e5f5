/**
 * Data from Redis and back: {@code ringtail import} and {@code ringtail export}, which are ordinary clients.
 *
 * <p>Uses {@code remote} and {@code command}. Start reading at {@link io.ringtail.server.migration.Importer}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.migration;

import org.jspecify.annotations.NullMarked;
