/**
 * Cursors over the live keys of a store and over the elements of a collection, and what a node remembers of its scans.
 *
 * <p>Uses the engine. Start reading at {@link io.ringtail.cluster.scan.PausingCursor}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.scan;

import org.jspecify.annotations.NullMarked;
