/**
 * The sorted map with ranks that lists, sorted sets and streams are stored in, and its merge. Pure: pages come from a
 * {@link io.ringtail.engine.tree.PageStore}. Uses no other package. Start at {@link io.ringtail.engine.tree.Tree}.
 */
@NullMarked
package io.ringtail.engine.tree;

import org.jspecify.annotations.NullMarked;
