/**
 * Watches this node's store for keys that change or expire, while some client wants to know. It also walks
 * the store for the sizes of keys, and for orphans.
 *
 * <p>May use the engine, {@code clock} and {@code transport}. Start at {@link io.ringtail.cluster.watch.KeyWatch}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.watch;

import org.jspecify.annotations.NullMarked;
