package io.ringtail.engine.tree;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * A stable sort by <i>abbreviated keys</i>: each item has a number that begins as its key does. The numbers are sorted
 * as such, and only items with about the same number are compared. Pure.
 */
public final class PrefixSort {
    private PrefixSort() {}

    /** The prefix of a key of bytes. */
    public static long prefixOf(byte[] key) {
        return Inner.prefixOf(key, 0, key.length);
    }

    /** The prefix of a number. Both zeros have the same. */
    public static long prefixOf(double number) {
        long bits = Double.doubleToLongBits(number + 0.0);
        return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    }

    /** @param prefix unsigned; an item with a lesser one must come first in the order */
    public static <T> void sort(List<T> items, ToLongFunction<T> prefix, Comparator<T> order) {
        List<T> unsorted = new ArrayList<>(items);
        long[] keys = new long[items.size()];
        // An item's index takes the place of the last bits of its prefix.
        long indexMask = 2L * Integer.highestOneBit(keys.length) - 1;
        for (int i = 0; i < keys.length; i++) {
            keys[i] = ((prefix.applyAsLong(unsorted.get(i)) ^ Long.MIN_VALUE) & ~indexMask) | i;
        }
        Arrays.sort(keys);
        int first = 0;
        for (int i = 0; i < keys.length; i++) {
            items.set(i, unsorted.get((int) (keys[i] & indexMask)));
            if (i + 1 == keys.length || ((keys[i] ^ keys[i + 1]) & ~indexMask) != 0) {
                if (i > first) {
                    items.subList(first, i + 1).sort(order);
                }
                first = i + 1;
            }
        }
    }
}
