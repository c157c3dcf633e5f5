package io.ringtail.engine;

import io.ringtail.engine.io.CorruptionException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Hears what a store does in the background. Called on the store's threads; must not block. Logging is one such
 * listener.
 */
public interface StoreListener {
    /** Hears nothing. */
    StoreListener NONE = new StoreListener() {};

    /** Everything up to this position of the log is durable. */
    default void durable(long position) {}

    /** Syncing the log has failed: what is not durable by now never will be known to be. Told once. */
    default void durableNoMore() {}

    /** At start, a file that is none of the store's was found among its own. It is left alone. */
    default void unknownFile(Path file) {}

    /**
     * At start, so many tables, one of which is {@code file}, belong to others and may not be written: the system does
     * not tell what of them is in memory.
     */
    default void residencyUnknown(Path file, int tables) {}

    /**
     * At start, a segment of the log that was named with the digits of a language was replayed, and copied to one with
     * a proper name.
     */
    default void misnamedSegmentRead(Path file, Path copy) {}

    /** The parts of a start that may take seconds, in their order. */
    enum ReplayPhase {
        LOG,
        DELTAS,
        FLUSHES
    }

    /** At start, about once a second. */
    default void replaying(ReplayPhase phase, long doneBytes, long totalBytes) {}

    /** At start, the end of the log was not whole; it was cut. */
    default void tornTailCut(Path file, long offset, long bytes) {}

    /** A memtable was written out. */
    default void flushed(long entries, long memtableBytes, long tableBytes, long nanos) {}

    /** Tables were merged. */
    default void compacted(int inputs, int outputs, long bytesRead, long bytesWritten, long nanos) {}

    /** Writes are refused from now on; {@code reason} is fit for a client. */
    default void refusingWrites(String reason) {}

    /** The disk is full, and the log that was kept for the next backup has been deleted. */
    default void archiveDropped() {}

    /** Writes are taken again. */
    default void takingWrites() {}

    /**
     * A table was found damaged, or the disk cannot read it: told once a table, by whoever has met it. What can be read
     * of it is served, and it stays as it is.
     */
    default void damageFound(CorruptionException damage) {}

    /** At start, a table was damaged so that it could not be opened, and the store does without it. */
    default void tableSetAside(CorruptionException damage, Path newName) {}

    /**
     * At start, the commit log was damaged, and the store does without what could not be read of it.
     *
     * @param savedEntries that stood in damaged segments or behind them
     * @param lostBytes that belong to no whole frame
     * @param newNames of the damaged segments; empty when segments were missing
     */
    default void logSetAside(CorruptionException damage, long savedEntries, long lostBytes, List<Path> newNames) {}

    /** At start, the manifest was damaged, and a new store begins in place of the old one. */
    default void storeSetAside(CorruptionException damage, Path newName) {}

    /** Something in the background failed; it will be tried again unless writes are refused for good. */
    default void backgroundFailure(String what, IOException cause) {}
}
