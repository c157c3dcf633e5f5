/**
 * The commands on sorted sets, and those on places, which are kept in sorted sets. Uses {@code command} and {@code
 * collection}. Start at {@link io.ringtail.server.command.sorted.SortedSetCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.sorted;

import org.jspecify.annotations.NullMarked;
