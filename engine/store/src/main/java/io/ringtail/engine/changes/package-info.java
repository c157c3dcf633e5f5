/**
 * The change list: the names of the records that a store has changed under some prefixes, on disk and in order.
 * Whatever is derived from the data, such as a search index, follows it.
 *
 * <p>Uses {@code record}, {@code io} and {@code lock}. Start reading at {@link io.ringtail.engine.changes.ChangeList}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.engine.changes;

import org.jspecify.annotations.NullMarked;
