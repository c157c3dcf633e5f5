/**
 * The commands on streams and their consumer groups. Uses {@code command} and {@code collection}. Start at {@link
 * io.ringtail.server.command.stream.StreamCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.stream;

import org.jspecify.annotations.NullMarked;
