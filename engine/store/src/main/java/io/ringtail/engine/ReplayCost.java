package io.ringtail.engine;

import io.ringtail.engine.memtable.Memtable;

/**
 * Estimates the CPU time that a start needs for a part of the log, on a core of today's servers. Bytes alone do not
 * tell it: a gigabyte may be ten thousand records, or thirty million. Pure.
 */
final class ReplayCost {
    private static final long NANOS_PER_ENTRY = 400;
    private static final long NANOS_PER_BYTE = 1;
    private static final long NANOS_PER_DEEP_ENTRY = 1400;

    /** A node with little memory keeps little in its log, so that frequent checkpoints cost it little. */
    private static final long ALLOWED_NANOS_PER_MEMTABLE_BYTE = 24;

    private static final long ALLOWED_NANOS_MIN = 800_000_000L;
    private static final long ALLOWED_NANOS_MAX = 3_000_000_000L;

    /** It counts only below the least {@code memory-limit}, so that the tiny stores of tests meet the bound too. */
    private static final long TINY_NANOS_PER_MEMTABLE_BYTE = 150;

    private ReplayCost() {}

    static long nanosOf(long entryCount, long bytes) {
        return NANOS_PER_ENTRY * entryCount + NANOS_PER_BYTE * bytes;
    }

    /** What the elements of huge collections add, when a start fills this memtable again. */
    static long extraNanosOf(Memtable memtable) {
        return NANOS_PER_DEEP_ENTRY * memtable.deepEntryCount();
    }

    /** The cost at which the log is shortened. The deltas of resident trees may cost as much again. */
    static long allowedNanos(StoreOptions options) {
        long bytes = options.memtableBytes();
        long nanosMin = Math.min(ALLOWED_NANOS_MIN, TINY_NANOS_PER_MEMTABLE_BYTE * bytes);
        return Math.clamp(ALLOWED_NANOS_PER_MEMTABLE_BYTE * bytes, nanosMin, ALLOWED_NANOS_MAX);
    }
}
