/**
 * The sorted map with ranks that lists, sorted sets and streams are stored in: as pages that never change, with their
 * merge, and as a tree in memory that is changed in place. Pages come from the caller.
 *
 * <p>Imports {@code io} and {@code record}. Start at {@link io.ringtail.engine.tree.Tree}, then
 * {@link io.ringtail.engine.tree.PagedTree} and {@link io.ringtail.engine.tree.ResidentTree}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.engine.tree;

import org.jspecify.annotations.NullMarked;
