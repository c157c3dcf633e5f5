/**
 * The commands on connections and on the server itself, one class for each family.
 *
 * <p>Uses the other packages of {@code command} except {@code path}.
 * Start reading at {@link io.ringtail.server.command.admin.ControlCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.admin;

import org.jspecify.annotations.NullMarked;
