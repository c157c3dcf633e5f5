package io.ringtail.server.command.cms;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.cms.CountMinType.open;
import static io.ringtail.server.command.cms.OpenCountMin.BLOCK_COUNTERS;

import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.ScratchMemory;
import java.util.Arrays;

/**
 * One {@code CMS.MERGE}. It adds the sources up in <i>slices</i> of blocks, so a large sketch need not fit into
 * memory. Made for the command; confined to its thread.
 */
final class CountMinMerge {
    private static final int FIRST_SOURCE = 3;
    private static final int SLICE_BLOCKS = 4096;

    /** Clearing and searching the sums of a slice takes about as long as so many entries. */
    private static final int ENTRIES_OF_SLICE = 32;

    private static final CommandException OVERFLOW = new CommandException("CMS: MERGE overflow");

    /** Stands for a block when memory is counted. */
    private static final byte[] BLOCK_BYTES = new byte[BLOCK_COUNTERS];

    private final Call call;
    private final long[] weights;
    private final int blockCount;
    private final long[] sums;

    private CountMinMerge(Call call, long[] weights, int blockCount) {
        this.call = call;
        this.weights = weights;
        this.blockCount = blockCount;
        this.sums = new long[Math.min(blockCount, SLICE_BLOCKS) * BLOCK_COUNTERS];
    }

    static void run(Call call) {
        OpenCountMin sketch = open(call, 1, READ);
        long width = sketch.width();
        long depth = sketch.depth();
        long entries = sketch.size();
        long[] weights = readWeights(call);
        for (int i = 0; i < weights.length; i++) {
            sketch = open(call, FIRST_SOURCE + i, READ);
            if (sketch.width() != width || sketch.depth() != depth) {
                throw new CommandException("CMS: width/depth is not equal");
            }
            entries += sketch.size();
        }
        // Each slice that has a block opens all sources, however few blocks they have.
        long slices = Math.min(entries + 1, Math.ceilDiv(sketch.blockCount(), SLICE_BLOCKS));
        sketch.maybeTakeLong(entries + slices * (weights.length + ENTRIES_OF_SLICE));
        new CountMinMerge(call, weights, sketch.blockCount()).store(sketch);
        call.changed("cms.merge", 1);
        call.reply().ok();
    }

    /** Returns a weight for each source. */
    private static long[] readWeights(Call call) {
        long count = call.integer(2, Long.MIN_VALUE, "CMS: invalid numkeys");
        if (count < 1) {
            throw new CommandException("CMS: Number of keys must be positive");
        }
        int word = FIRST_SOURCE + (int) Math.min(count, call.count());
        boolean hasWeights = word < call.count() && call.is(word, "WEIGHTS");
        if (call.count() != (hasWeights ? word + 1 + count : word)) {
            throw new CommandException("CMS: wrong number of keys/weights");
        }
        long[] weights = new long[(int) count];
        Arrays.setAll(
                weights, i -> hasWeights ? call.integer(word + 1 + i, Long.MIN_VALUE, "CMS: invalid weight value") : 1);
        return weights;
    }

    private void store(OpenCountMin sketch) {
        ScratchMemory memory = new ScratchMemory(call);
        try (OpenCountMin.Replacement replacement = sketch.replacement()) {
            for (int from = 0; from < blockCount; ) {
                int next = addUp(from);
                for (int offset = 0; offset < sums.length; offset += BLOCK_COUNTERS) {
                    if (isUsed(offset)) {
                        byte[] ignored = memory.store(BLOCK_BYTES);
                        replacement.add(from + offset / BLOCK_COUNTERS, sums, offset);
                    }
                }
                from = next;
            }
            OpenCountMin destination = open(call, 1, CHANGE);
            replacement.finish();
            destination.commit();
        }
    }

    /** Fills {@link #sums} with the slice that begins at a block. Returns the next block that some source has. */
    private int addUp(int from) {
        Arrays.fill(sums, 0);
        int next = blockCount;
        for (int i = 0; i < weights.length; i++) {
            long weight = weights[i];
            int after = open(call, FIRST_SOURCE + i, READ)
                    .forEachCounter(
                            from,
                            from + sums.length / BLOCK_COUNTERS,
                            (block, index, count) -> add((block - from) * BLOCK_COUNTERS + index, count, weight));
            next = Math.min(next, after);
        }
        return next;
    }

    private void add(int index, long count, long weight) {
        try {
            sums[index] = Math.addExact(sums[index], Math.multiplyExact(count, weight));
        } catch (ArithmeticException e) {
            throw OVERFLOW;
        }
    }

    /** Whether a block has a counter that is not zero. Throws if negative weights have taken one below zero. */
    private boolean isUsed(int offset) {
        long bits = 0;
        for (int i = offset; i < offset + BLOCK_COUNTERS; i++) {
            bits |= sums[i];
        }
        if (bits < 0) {
            throw OVERFLOW;
        }
        return bits != 0;
    }
}
