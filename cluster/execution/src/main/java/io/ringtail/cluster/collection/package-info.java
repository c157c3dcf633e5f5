/**
 * Collections as records of a view: sets and hashes as a header and elements, the other types as trees of pages.
 *
 * <p>Uses {@code cluster.view}, {@code cluster.scan} and the engine. Start reading at
 * {@link io.ringtail.cluster.collection.OpenCollection} and {@link io.ringtail.cluster.collection.OpenTree}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.collection;

import org.jspecify.annotations.NullMarked;
