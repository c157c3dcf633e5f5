/**
 * The commands on lists, and {@code SORT}. Uses {@code command} and {@code collection}. Start at {@link
 * io.ringtail.server.command.list.ListCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.list;

import org.jspecify.annotations.NullMarked;
