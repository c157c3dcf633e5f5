package io.ringtail.cluster.replication;

import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.record.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link LogEntry} as the restore of a backup finds it in a commit log. Two are equal if they have the same fences
 * and changes. Immutable.
 */
public final class LoggedEntry {
    /** Finds the content of a chunk. */
    public interface ChunkSource {
        /** Returns null if the chunk has been deleted. */
        byte @Nullable [] read(Key key) throws IOException;
    }

    private final LogEntry entry;

    private LoggedEntry(LogEntry entry) {
        this.entry = entry;
    }

    /** Whether the note with an id holds the terms of shards. */
    public static boolean isTerms(long noteId) {
        return noteId == EntryLog.TERMS;
    }

    /** Raises the established terms, by the ids of their shards, to those of a note. */
    public static void readTerms(byte[] note, Map<Long, Long> established) {
        for (ByteBuffer in = ByteBuffer.wrap(note); in.hasRemaining(); ) {
            long shardId = in.getLong();
            long unusedPromise = in.getLong();
            established.merge(shardId, in.getLong(), Math::max);
        }
    }

    /** The entries of a proposal that change anything. */
    public static List<LoggedEntry> allOf(byte[] proposal) {
        return LogEntry.allOf(proposal).stream()
                .filter(LogEntry::hasChanges)
                .map(LoggedEntry::new)
                .toList();
    }

    /** No change of a proposal is older than this. */
    public static long oldestHlc(byte[] proposal) {
        return LogEntry.longAt(proposal, LogEntry.OLDEST_OFFSET);
    }

    /** The {@link #hlc} of the entry that a record is a chunk of; 0 for the key of any other record. */
    public static long hlcOfChunk(Key key) {
        return ChunkRecords.hlcOf(key);
    }

    public static void replayChunk(byte[] chunk, CommitLogReplay into) throws IOException {
        replay(LogEntry.ofChanges(chunk), into);
    }

    /**
     * The time of the entry as a whole. None of its changes is later, and an entry that builds on it is later. The time
     * stays the same when a new leader proposes the entry again.
     */
    public long hlc() {
        if (entry.chunks() instanceof ChunkRecords chunks) {
            return hlcOfChunk(chunks.key(0));
        }
        long hlc = 0;
        for (ChangeCursor change = new ChangeCursor().of(entry); change.nextToStore(true); ) {
            hlc = Math.max(
                    hlc,
                    switch (change.kind) {
                        case ChangeCursor.RECORD -> change.record.maxHlc();
                        case ChangeCursor.PATCH -> change.patch.hlc();
                        default -> change.clearedHlc;
                    });
        }
        return hlc;
    }

    /** Whether a replica may forget it without having stored or fetched its changes; see {@link EntryFetch}. */
    public boolean mayBeForgottenUnstored() {
        boolean isSo = entry.chunks() != null;
        for (ChangeCursor change = new ChangeCursor().of(entry); !isSo && change.nextToken(); ) {
            isSo = change.kind == ChangeCursor.CLEAR;
        }
        return isSo;
    }

    /** Whether a later leader has finished it or made it void. */
    public boolean isSettled(Map<Long, Long> established) {
        return IntStream.range(0, entry.fenceCount)
                .anyMatch(fence -> established.getOrDefault(entry.shardId(fence), 0L) > entry.term(fence));
    }

    /** Tells its changes in order. It ends at a missing chunk, and returns false then. */
    public boolean replay(ChunkSource source, CommitLogReplay into) throws IOException {
        ChunkRecords chunks = entry.chunks();
        if (chunks == null) {
            replay(entry, into);
            return true;
        }
        for (int i = 0; i < chunks.count; i++) {
            byte[] chunk = source.read(chunks.key(i));
            if (chunk == null) {
                return false;
            }
            replayChunk(chunk, into);
        }
        return true;
    }

    private static void replay(LogEntry changes, CommitLogReplay into) throws IOException {
        for (ChangeCursor change = new ChangeCursor().of(changes); change.next(); ) {
            switch (change.kind) {
                case ChangeCursor.RECORD -> into.record(change.key, change.record);
                case ChangeCursor.PATCH -> into.patch(change.key, change.patch);
                default -> into.clear(change.database, change.clearedHlc);
            }
        }
    }

    private ByteBuffer bytes() {
        return ByteBuffer.wrap(entry.body, entry.offset, entry.end - entry.offset);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LoggedEntry logged && bytes().equals(logged.bytes());
    }

    @Override
    public int hashCode() {
        return bytes().hashCode();
    }
}
