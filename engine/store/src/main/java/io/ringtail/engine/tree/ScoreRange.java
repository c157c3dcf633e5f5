package io.ringtail.engine.tree;

import java.util.Arrays;

/**
 * The members of a sorted set from one key by score through another. It tells from a member's entry by hash whether the
 * member is among them. {@code docs/formats/trees.md} has the bytes of both entries. Immutable.
 */
final class ScoreRange {
    private static final int BY_SCORE_PREFIX = 9;
    private static final int BY_HASH_PREFIX = 5;

    private final byte[] first;
    private final byte[] last;

    /** The members of the ranks {@code [from, to)}, which are not empty. */
    ScoreRange(Tree set, long from, long to) {
        first = set.seek(from).key();
        last = set.seek(to - 1).key();
    }

    /** Takes the key and the value of an entry by hash. */
    boolean has(byte[] key, int keyOffset, int keySize, byte[] value, int valueOffset) {
        long bits = EntryBytes.longAt(value, valueOffset);
        long score = bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
        return compare(first, score, key, keyOffset, keySize) <= 0
                && compare(last, score, key, keyOffset, keySize) >= 0;
    }

    private static int compare(byte[] bound, long score, byte[] key, int offset, int size) {
        int order = Long.compareUnsigned(EntryBytes.longAt(bound, 1), score);
        return order != 0
                ? order
                : Arrays.compareUnsigned(
                        bound, BY_SCORE_PREFIX, bound.length, key, offset + BY_HASH_PREFIX, offset + size);
    }
}
