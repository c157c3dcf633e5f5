/**
 * Serves a node's change list in pages, and follows the list of another node. Search, feeds and followers differ only
 * in what a page tells of each changed key.
 *
 * <p>Uses {@code engine.changes}, and {@code cluster.message}, {@code replica}, {@code ring} and {@code transport}.
 * Start reading at {@link io.ringtail.cluster.changes.ChangeServer}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.changes;

import org.jspecify.annotations.NullMarked;
