package io.ringtail.server.script;

/**
 * Keeps the garbage collector's pauses short while a script fills memory. Confined to the script's thread.
 *
 * <p>The collector stops all threads while it copies the young objects that are still in use. A young generation full
 * of a script's tables takes a tenth of a second. So after each <i>portion</i> that the script has allocated, this
 * class fills the rest of that generation with garbage, and the collection has only the portion to copy. The JVM has no
 * call for a young collection. Portions grow while little of them is kept, so such a script soon pays nothing.
 */
final class EarlyCollections {
    /** What one collection should have to copy: a millisecond or two of small objects. */
    static final long KEPT_BYTES = 1 << 20;

    /** More than a server's young generation. Where that is larger, as it may be when embedded, nothing is gained. */
    static final long GARBAGE_BYTES_MAX = 64 << 20;

    private static final int GARBAGE_PIECE_BYTES = 128 << 10;
    private static final int GROWTH_MAX = 4;

    /** The JVM, or a model of it. */
    interface Heap {
        /** By this thread, garbage included. */
        long allocatedBytes();

        /** By all threads. */
        long usedBytes();

        long collections();

        void makeGarbage(int bytes);
    }

    private final Heap heap;
    private long portionBytes = KEPT_BYTES;
    private boolean isInVain;

    // As of the last collection that the script has seen.
    private long allocatedBytes;
    private long collections;
    private long usedBytes = -1;

    EarlyCollections(Heap heap) {
        this.heap = heap;
        allocatedBytes = heap.allocatedBytes();
        collections = heap.collections();
    }

    /** Called often while the script runs. */
    void maybeCollect() {
        long ownBytes = heap.allocatedBytes() - allocatedBytes;
        if (ownBytes >= portionBytes && !isInVain) {
            for (long made = 0; made < GARBAGE_BYTES_MAX && !hasCollected(); made += GARBAGE_PIECE_BYTES) {
                heap.makeGarbage(GARBAGE_PIECE_BYTES);
            }
            isInVain = !hasCollected();
        }
        if (hasCollected()) {
            collected(ownBytes);
        }
    }

    private void collected(long ownBytes) {
        long usedBefore = usedBytes;
        usedBytes = heap.usedBytes();
        allocatedBytes = heap.allocatedBytes();
        collections = heap.collections();
        if (usedBefore >= 0 && ownBytes >= KEPT_BYTES) {
            double growth = Math.min(GROWTH_MAX, (double) KEPT_BYTES / Math.max(1, usedBytes - usedBefore));
            portionBytes = Math.max(KEPT_BYTES, (long) (growth * ownBytes));
        }
    }

    private boolean hasCollected() {
        return heap.collections() != collections;
    }
}
