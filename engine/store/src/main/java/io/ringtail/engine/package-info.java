/**
 * The storage of one node: an ordered map from internal keys to records, whose only write operation is merge.
 *
 * <p>{@link io.ringtail.engine.Store} opens and connects the packages below it: {@code record} (what is stored),
 * {@code io} (files and memory), {@code commitlog}, {@code memtable}, {@code sstable}, {@code compaction},
 * {@code manifest}. The engine merges records and does not know who wrote them. {@code docs/storage.md} explains how it
 * works. Start reading at {@link io.ringtail.engine.Store} and {@link io.ringtail.engine.StoreSession}.
 */
@NullMarked
package io.ringtail.engine;

import org.jspecify.annotations.NullMarked;
