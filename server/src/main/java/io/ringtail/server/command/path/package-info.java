/**
 * The path that every command takes: {@code Dispatcher} checks it, {@code Plan} finds its keys, {@code Placement}
 * decides where it runs, and {@code Runner} runs its handler and commits the changes.
 *
 * <p>Uses {@code command}, {@code command.service} and {@code cluster.execution}, and no family of commands.
 * Start reading at {@link io.ringtail.server.command.path.Dispatcher}.
 */
@NullMarked
package io.ringtail.server.command.path;

import org.jspecify.annotations.NullMarked;
