/**
 * What a command is: its entry in the table, and the {@code Call} that its handler gets. {@code COMMAND}, the checks of
 * the dispatcher and the placing by key all read the one table. The packages below have the commands and their path.
 *
 * <p>Uses {@code session}, the protocol, records and {@code cluster.execution}.
 * Start reading at {@link io.ringtail.server.command.Call}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command;

import org.jspecify.annotations.NullMarked;
