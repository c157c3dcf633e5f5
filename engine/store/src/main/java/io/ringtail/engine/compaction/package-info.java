/**
 * Merges tables and deletes what no reader needs any more, so that the number of tables and their size stay bounded.
 *
 * <p>{@link io.ringtail.engine.compaction.CompactionPicker} chooses the tables (pure),
 * {@link io.ringtail.engine.compaction.CompactionRunner} merges them. Uses {@code sstable}, {@code record}, {@code io}.
 * Start reading at the picker. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.engine.compaction;

import org.jspecify.annotations.NullMarked;
