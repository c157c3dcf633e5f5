package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.Tree;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The value of a member of a sorted set. After an increment it also tells what each writer has added since the score
 * was set, so that increments made at the same time add up. Pure.
 *
 * <pre>
 *   score (8) · [ HLC of the score that was set (8) · that score (8) · { writer (4) · HLC (8) · sum (8) } … ]
 * </pre>
 */
final class StoredScore {
    private static final int SET_HLC = 8;
    private static final int SET_SCORE = 16;
    private static final int SUMS = 24;

    private static final int SUM_HLC = 4;
    private static final int SUM = 12;
    private static final int SUM_SIZE = 20;

    /** With more writers the score counts as set anew. */
    private static final int SIZE_MAX = SUMS + 16 * SUM_SIZE;

    private StoredScore() {}

    static double score(byte[] array, int offset) {
        return Double.longBitsToDouble(EntryBytes.longAt(array, offset));
    }

    static void writeSet(EntryBytes out, double score) {
        out.addLong(Double.doubleToLongBits(score + 0.0));
    }

    /** @param isThere whether the tree stands at the member's value so far */
    static void writeAdded(EntryBytes out, Tree tree, boolean isThere, double delta) {
        byte[] before = isThere ? tree.value() : new byte[Long.BYTES];
        writeSet(out, score(before, 0) + delta);
        double sum = delta;
        if (before.length == Long.BYTES || before.length > SIZE_MAX) {
            out.addLong(isThere ? tree.entryHlc() : 0).add(before, 0, Long.BYTES);
        } else {
            out.add(before, SET_HLC, SUMS - SET_HLC);
            for (int at = SUMS; at < before.length; at += SUM_SIZE) {
                if (EntryBytes.intAt(before, at) == tree.writer()) {
                    sum += score(before, at + SUM);
                } else {
                    out.add(before, at, SUM_SIZE);
                }
            }
        }
        writeSet(out.addInt(tree.writer()).addLong(tree.hlc()), sum);
    }

    /**
     * Adds up the increments of the score that the latest value has added to.
     *
     * @param values written at the same time, the latest first
     * @return null if the latest value stands as it is
     */
    static @Nullable EntryBytes addUp(List<byte[]> values) {
        byte[] latest = values.getFirst();
        List<byte[]> increments = values.stream().filter(value -> addToSameScore(value, latest)).toList();
        if (increments.size() < 2) {
            return null;
        }
        Map<Integer, byte[]> sums = new TreeMap<>();
        for (byte[] value : increments) {
            for (int at = SUMS; at < value.length; at += SUM_SIZE) {
                sums.merge(EntryBytes.intAt(value, at), Arrays.copyOfRange(value, at, at + SUM_SIZE), (a, b) ->
                        Arrays.compareUnsigned(a, SUM_HLC, SUM, b, SUM_HLC, SUM) >= 0 ? a : b);
            }
        }
        double total = score(latest, SET_SCORE) + sums.values().stream().mapToDouble(sum -> score(sum, SUM)).sum();
        EntryBytes out = new EntryBytes();
        writeSet(out, total);
        out.add(latest, SET_HLC, SUMS - SET_HLC);
        sums.values().forEach(out::add);
        return Double.isNaN(total) ? null : out;
    }

    private static boolean addToSameScore(byte[] a, byte[] b) {
        return a.length > SUMS && b.length > SUMS && Arrays.equals(a, SET_HLC, SUMS, b, SET_HLC, SUMS);
    }
}
