/**
 * The node's own store as the source and the commit of a view. On a single node that is all there is.
 *
 * <p>Uses {@code cluster.view}, {@code cluster.scan} and the engine. Start reading at
 * {@link io.ringtail.cluster.store.StoreSource}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.store;

import org.jspecify.annotations.NullMarked;
