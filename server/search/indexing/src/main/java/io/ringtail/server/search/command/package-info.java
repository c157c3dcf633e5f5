/**
 * The {@code FT.*} commands: their arguments and permissions, and the changes of the catalog.
 *
 * <p>Uses {@code catalog}, {@code query}, {@code search} and the services of commands. Start reading at {@link
 * io.ringtail.server.search.command.SearchCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.search.command;

import org.jspecify.annotations.NullMarked;
