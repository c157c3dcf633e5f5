package io.ringtail.engine.memtable;

import static io.ringtail.engine.memtable.NodeIndex.BRANCH_BITS;
import static io.ringtail.engine.memtable.NodeIndex.CHAIN_LIMIT;
import static io.ringtail.engine.memtable.NodeIndex.NEXT;
import static io.ringtail.engine.memtable.NodeIndex.RECORD;
import static io.ringtail.engine.memtable.NodeIndex.bytes;

import io.ringtail.engine.io.Region;

/**
 * Reads the nodes that a {@link NodeIndex.Walk} is about to meet many at a time, so that their cache misses overlap. A
 * short walk reads only the first node of each slot, and a long one whole chains. Confined to the walk's thread.
 */
final class WalkPrefetch {
    /** Slots of the table in one batch of a short walk. The next batch is read when half as many are left. */
    private static final int SHORT_SLOTS = 64;

    /** A walk is long after so many batches. */
    private static final int SHORT_BATCHES = 4;

    /** Filled lines of the table in one batch of a long walk. About so many cache misses can overlap. */
    private static final int LONG_LINES = 16;

    private static final int[] NO_NODES = {};

    private final Region region;
    private final NodeIndex index;
    private final FilledLines filledLines;
    private int[] nodes = NO_NODES;
    private int batchCount;

    /** The slots of the table before this one are prefetched. */
    private int prefetchedEnd;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private long touched;

    WalkPrefetch(Region region, NodeIndex index, FilledLines filledLines) {
        this.region = region;
        this.index = index;
        this.filledLines = filledLines;
    }

    /** The walk begins at another place. */
    void restart() {
        prefetchedEnd = 0;
    }

    /** The walk comes to a slot of the table, and will stop before the slot {@code end}. */
    void atSlot(int slot, int end) {
        int from = Math.max(prefetchedEnd, slot);
        if (slot + SHORT_SLOTS / 2 < prefetchedEnd || from >= end) {
            return;
        }
        if (batchCount == SHORT_BATCHES) {
            prefetchedEnd = readFilledLines(from, end);
        } else {
            prefetchedEnd = Math.min(from + SHORT_SLOTS, end);
            readFirstNodes((long) from << 2, prefetchedEnd - from);
        }
    }

    /** The walk comes to the first slot of the branch at an offset. */
    void atBranch(long offset) {
        int count = 1 << BRANCH_BITS;
        if (batchCount < SHORT_BATCHES) {
            readFirstNodes(offset, count);
            return;
        }
        makeRoom(count);
        for (int i = 0; i < count; i++) {
            nodes[i] = region.getIntAcquire(offset + 4L * i);
        }
        readChains(count);
    }

    private void readFirstNodes(long offset, int slotCount) {
        batchCount++;
        long sum = 0;
        for (int i = 0; i < slotCount; i++) {
            int head = region.getInt(offset + 4L * i);
            if (head > 0) {
                sum += region.getInt(bytes(head) + RECORD);
            }
        }
        touched += sum;
    }

    /** Reads the chains of the next filled lines, however far apart these are. Returns the slot behind them. */
    private int readFilledLines(int from, int end) {
        int slot = filledLines.next(from, end);
        for (int i = 0; i < LONG_LINES && slot < end; i++) {
            touched += region.getInt((long) slot << 2);
            slot = filledLines.next(FilledLines.endOfLine(slot), end);
        }
        makeRoom(LONG_LINES * FilledLines.LINE_SLOTS);
        int count = 0;
        slot = filledLines.next(from, end);
        for (int i = 0; i < LONG_LINES && slot < end; i++) {
            for (int lineEnd = Math.min(FilledLines.endOfLine(slot), end); slot < lineEnd; slot++) {
                int head = region.getIntAcquire((long) slot << 2);
                nodes[count] = head;
                count += head > 0 ? 1 : 0;
            }
            slot = filledLines.next(slot, end);
        }
        readChains(count);
        return slot;
    }

    private void makeRoom(int count) {
        if (nodes.length < count) {
            nodes = new int[count];
        }
    }

    /** Reads the chains that begin at the first {@link #nodes} side by side, with what is behind each node. */
    private void readChains(int count) {
        long sum = 0;
        int open = count;
        for (int round = 0; round < CHAIN_LIMIT; round++) {
            int left = 0;
            for (int i = 0; i < open; i++) {
                nodes[left] = nodes[i];
                left += nodes[i] > 0 ? 1 : 0;
            }
            open = left;
            for (int i = 0; i < open; i++) {
                long node = bytes(nodes[i]);
                nodes[i] = region.getIntAcquire(node + NEXT);
                sum += index.touchBehind(node);
            }
        }
        touched += sum;
    }
}
