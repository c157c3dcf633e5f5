package io.ringtail.lua.vm;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@link Table} that are not in its array: a chained scatter table of fixed capacity.
 *
 * <p>A key has a <em>home</em> node, where its chain begins. A key that finds its home taken goes to the highest unused
 * node, unless the occupant is not at home itself: then the occupant goes there. A key whose value becomes nil stays,
 * so that a walk can continue from it. Every link that is followed costs a step, because scripts can choose keys that
 * collide.
 */
final class HashPart {
    private static final HashPart EMPTY = new HashPart(0);

    /** The key and the value of each node. */
    private final @Nullable Object[] entries;

    /** For each node the next one in its chain, plus one; 0 at the end. */
    private final int[] links;

    /** All nodes from this one on have a key. */
    private int firstUsed;

    private HashPart(int capacity) {
        entries = new Object[2 * capacity];
        links = new int[capacity];
        firstUsed = capacity;
    }

    static HashPart withRoomFor(int count) {
        return count == 0 ? EMPTY : new HashPart(Integer.highestOneBit(2 * count - 1));
    }

    static long size(int count) {
        return count == 0 ? 0 : 56 + Integer.highestOneBit(2 * count - 1) * (2L * Budget.SLOT_BYTES + Integer.BYTES);
    }

    int capacity() {
        return links.length;
    }

    Object key(int node) {
        return requireNonNull(entries[2 * node]);
    }

    @Nullable Object value(int node) {
        return entries[2 * node + 1];
    }

    void value(int node, @Nullable Object value) {
        entries[2 * node + 1] = value;
    }

    @Nullable Object get(Object key, Budget budget) {
        int node = find(key, budget);
        return node < 0 ? null : value(node);
    }

    @Nullable Object field(String name, int hash, Budget budget) {
        for (int node = links.length == 0 ? -1 : hash & (links.length - 1); node >= 0; node = links[node] - 1) {
            if (name.equals(entries[2 * node])) {
                return value(node);
            }
            budget.owe(1);
        }
        return null;
    }

    /** The node of a key, or -1. */
    int find(Object key, Budget budget) {
        int node = links.length == 0 ? -1 : home(key, budget);
        while (node >= 0 && !Values.rawEquals(key, entries[2 * node], budget)) {
            budget.owe(1);
            node = links[node] - 1;
        }
        return node;
    }

    /** Adds a key that is not there. Returns false if there is no room. */
    boolean add(Object key, @Nullable Object value, Budget budget) {
        if (links.length == 0) {
            return false;
        }
        int node = home(key, budget);
        if (value(node) != null) {
            while (firstUsed > 0 && entries[2 * (firstUsed - 1)] != null) {
                firstUsed--;
            }
            if (firstUsed == 0) {
                return false;
            }
            node = share(node, --firstUsed, budget);
        }
        entries[2 * node] = key;
        value(node, value);
        return true;
    }

    /** Gives one of two nodes to the occupant of the first, and returns the other. */
    private int share(int taken, int spare, Budget budget) {
        links[spare] = links[taken];
        int before = home(key(taken), budget);
        if (before == taken) {
            links[taken] = spare + 1;
            return spare;
        }
        while (links[before] != taken + 1) {
            budget.owe(1);
            before = links[before] - 1;
        }
        links[before] = spare + 1;
        links[taken] = 0;
        System.arraycopy(entries, 2 * taken, entries, 2 * spare, 2);
        return taken;
    }

    private int home(Object key, Budget budget) {
        int mask = links.length - 1;
        if (key instanceof String text) {
            budget.owe(text.length() / 4);
            return Strings.hash(text) & mask;
        }
        if (key instanceof Double number) {
            // Adding zero drops the sign of a negative zero.
            long bits = Double.doubleToRawLongBits(number + 0.0);
            return Integer.remainderUnsigned((int) bits + (int) (bits >>> 32), mask | 1);
        }
        if (key instanceof HeapObject object) {
            return Integer.remainderUnsigned(object.id, mask | 1);
        }
        return Values.isTrue(key) ? 1 & mask : 0;
    }

    void showTo(Census census) {
        census.addAll(entries);
    }
}
