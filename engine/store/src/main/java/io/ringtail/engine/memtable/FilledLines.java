package io.ringtail.engine.memtable;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A bitmap of the cache lines in the table of a {@link NodeIndex} that have a filled slot. The table is sized for a
 * full memtable, so a walk over a few keys would otherwise read megabytes of empty slots. Safe for concurrent use.
 *
 * <p>Invariant: a line is marked before any of its slots is filled, and stays marked.
 */
final class FilledLines {
    static final int LINE_SLOTS = NodeIndex.CACHE_LINE_BYTES / Integer.BYTES;

    private static final int WORD_SLOTS = LINE_SLOTS * Long.SIZE;

    private final AtomicLongArray words;

    FilledLines(int slotCount) {
        words = new AtomicLongArray(Math.ceilDiv(slotCount, WORD_SLOTS));
    }

    void mark(int slot) {
        long bit = 1L << bitIndex(slot);
        if ((words.get(slot / WORD_SLOTS) & bit) == 0) {
            // In a small table, the writers of several stripes share a word.
            words.accumulateAndGet(slot / WORD_SLOTS, bit, (word, added) -> word | added);
        }
    }

    /** The first slot in {@code [from, end)} whose line is marked; at least {@code end} if there is none. */
    int next(int from, int end) {
        int slot = from;
        while (slot < end) {
            long ahead = words.get(slot / WORD_SLOTS) >>> bitIndex(slot);
            if (ahead != 0) {
                return Math.max(slot, (slot / LINE_SLOTS + Long.numberOfTrailingZeros(ahead)) * LINE_SLOTS);
            }
            slot = (slot / WORD_SLOTS + 1) * WORD_SLOTS;
        }
        return slot;
    }

    /** The first slot of the next line. */
    static int endOfLine(int slot) {
        return (slot / LINE_SLOTS + 1) * LINE_SLOTS;
    }

    private static int bitIndex(int slot) {
        return slot / LINE_SLOTS % Long.SIZE;
    }
}
