package io.ringtail.engine.compaction;

import java.util.ArrayList;
import java.util.List;

/**
 * Where the output of a task may be split: the ring halved, and each part halved again, until a part has no more than
 * the target of input bytes. All boundaries are multiples of a power of two, so that outputs of different tasks nest
 * and later tasks stay within a slice. Where keys crowd, as under one hash tag, the parts are as small as it takes.
 * Pure.
 */
final class SlicePlan {
    /** How many stored bytes the inputs have between two tokens, both inclusive, unsigned. */
    interface Estimate {
        long bytesBetween(long fromToken, long throughToken);
    }

    /**
     * @param start its first token; unsigned, ascending, 0 for the first slice
     * @param bytes of the inputs in the slice
     */
    record Slice(long start, long bytes) {}

    private SlicePlan() {}

    static List<Slice> of(Estimate estimate, long targetBytes) {
        List<Slice> slices = new ArrayList<>();
        halve(estimate, targetBytes, 0, 0, slices);
        return slices;
    }

    /** Adds the part of 2^(64 - depth) tokens from {@code start}. */
    private static void halve(Estimate estimate, long targetBytes, long start, int depth, List<Slice> into) {
        long last = depth == 64 ? start : start + (-1L >>> depth);
        long size = estimate.bytesBetween(start, last);
        if (size <= targetBytes || depth == 64) {
            into.add(new Slice(start, size));
            return;
        }
        halve(estimate, targetBytes, start, depth + 1, into);
        halve(estimate, targetBytes, start + (1L << (63 - depth)), depth + 1, into);
    }
}
