/**
 * The commit log: keeps acknowledged writes safe until an SSTable contains them.
 *
 * <p>Writers encode records into a buffer in memory. Everything that one turn of an event loop has written becomes one
 * frame, which survives a crash whole or not at all. The log's own thread syncs frames as the sync policy says. At
 * start the frames are merged into memtables again. Uses {@code record} and {@code io}, neither memtables nor SSTables.
 * Start reading at {@link io.ringtail.engine.commitlog.CommitLog}; the bytes are in {@code docs/formats/commit-log.md}.
 */
@NullMarked
package io.ringtail.engine.commitlog;

import org.jspecify.annotations.NullMarked;
