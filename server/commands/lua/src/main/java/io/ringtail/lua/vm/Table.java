package io.ringtail.lua.vm;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A Lua table: an array for the keys 1 to n, and a {@link HashPart} for all others. No method calls a metamethod.
 *
 * <p>The language leaves open in which order {@code pairs} finds keys, and which length a table with holes has. Scripts
 * depend on both, for example when they compare encoded JSON. So the two parts have the sizes that they have in Lua
 * 5.1: when the hash part is full, the array gets the largest power of two that would be more than half full.
 */
public final class Table extends HeapObject {
    private static final int BYTES = 56;
    private static final int MAX_ARRAY_BITS = 26;

    final Budget budget;
    private @Nullable Object[] array;
    private HashPart hash;
    private @Nullable Table metatable;
    private boolean isFrozen;

    public Table(Budget budget) {
        this(budget, 0, 0);
    }

    public Table(Budget budget, int arrayCount, int hashCount) {
        super(budget, BYTES + size(arrayCount, hashCount));
        this.budget = budget;
        array = arrayCount == 0 ? Values.none() : new Object[arrayCount];
        hash = HashPart.withRoomFor(hashCount);
    }

    public static Table of(Budget budget, String key, @Nullable Object value) {
        Table table = new Table(budget, 0, 1);
        table.hash.add(key, value, budget);
        return table;
    }

    public @Nullable Object get(int index) {
        return index > 0 && index <= array.length ? array[index - 1] : hash.get((double) index, budget);
    }

    public @Nullable Object get(@Nullable Object key) {
        int index = indexOf(key);
        if (index > 0 && index <= array.length) {
            return array[index - 1];
        }
        return key == null ? null : hash.get(key, budget);
    }

    /** Looks up a string whose hash is known. */
    @Nullable Object field(String name, int nameHash) {
        return hash.field(name, nameHash, budget);
    }

    public void set(int index, @Nullable Object value) {
        if (index > 0 && index <= array.length && !isFrozen) {
            array[index - 1] = value;
        } else {
            set(Double.valueOf(index), value);
        }
    }

    public void set(@Nullable Object key, @Nullable Object value) {
        checkWritable();
        if (key == null || (key instanceof Double number && number.isNaN())) {
            throw LuaError.runtime(key == null ? "table index is nil" : "table index is NaN");
        }
        force(key, value);
    }

    /** Sets a value even if the table is read-only. */
    public void force(Object key, @Nullable Object value) {
        int index = indexOf(key);
        if (index > 0 && index <= array.length) {
            array[index - 1] = value;
            return;
        }
        int node = hash.find(key, budget);
        if (node >= 0) {
            hash.value(node, value);
        } else if (!hash.add(key, value, budget)) {
            makeRoomFor(key);
            force(key, value);
        }
    }

    /** @deprecated for programs of 0.3.0; see {@link Builtins#define} */
    @Deprecated
    public Table define(String name, Builtin.Body body) {
        return new Builtins(this).define(name, body).table();
    }

    /** Makes the table read-only for good. */
    public Table freeze() {
        isFrozen = true;
        return this;
    }

    private void checkWritable() {
        if (isFrozen) {
            throw LuaError.runtime("Attempt to modify a readonly table");
        }
    }

    public @Nullable Table metatable() {
        return metatable;
    }

    public void metatable(@Nullable Table metatable) {
        checkWritable();
        this.metatable = metatable;
    }

    /** If true, all keys are positive integers. */
    public boolean isPlainArray() {
        return hash.capacity() == 0;
    }

    /** The operator #: 0 or an index with a value, such that the next index has none. */
    public int length() {
        long present = 0;
        long absent = array.length;
        if (absent == 0 || array[array.length - 1] != null) {
            if (isPlainArray()) {
                return array.length;
            }
            present = absent++;
            while (get((int) absent) != null) {
                present = absent;
                absent *= 2;
                if (absent >= Integer.MAX_VALUE) {
                    return firstHole() - 1;
                }
            }
        }
        while (absent - present > 1) {
            int middle = (int) ((present + absent) / 2);
            if (get(middle) == null) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return (int) present;
    }

    private int firstHole() {
        int index = 1;
        while (get(index) != null) {
            budget.step(1);
            index++;
        }
        return index;
    }

    /** Counts the keys. */
    public int count() {
        int count = 0;
        for (int slot = nextSlot(-1); slot >= 0; slot = nextSlot(slot)) {
            count++;
        }
        return count;
    }

    /** The next slot that has a value. A walk begins and ends with -1. */
    public int nextSlot(int after) {
        for (int slot = after + 1; slot < array.length + hash.capacity(); slot++) {
            budget.step(1);
            if (content(slot) != null) {
                return slot;
            }
        }
        return -1;
    }

    /** The slot of a key that a walk has found; -1 for nil. */
    public int slotOf(@Nullable Object key) {
        int index = indexOf(key);
        if (key == null || (index > 0 && index <= array.length)) {
            return index - 1;
        }
        int node = hash.find(key, budget);
        if (node < 0) {
            throw LuaError.runtime("invalid key to 'next'");
        }
        return array.length + node;
    }

    public Object keyAt(int slot) {
        return slot < array.length ? Double.valueOf(slot + 1) : hash.key(slot - array.length);
    }

    public Object valueAt(int slot) {
        return requireNonNull(content(slot));
    }

    private @Nullable Object content(int slot) {
        return slot < array.length ? array[slot] : hash.value(slot - array.length);
    }

    /** Copies values of a table constructor to the indexes behind {@code offset}. */
    void fill(int offset, @Nullable Object[] source, int from, int count) {
        if (offset + count > array.length) {
            resize(offset + count, hash.capacity());
        }
        System.arraycopy(source, from, array, offset, count);
    }

    /** The key as an int; 0 if it is none. */
    private static int indexOf(@Nullable Object key) {
        return key instanceof Double number && number.intValue() == number.doubleValue() ? number.intValue() : 0;
    }

    private void makeRoomFor(Object key) {
        // Counts the keys by the bits of the smallest array that holds them. Others come out above all such sizes.
        int[] byBits = new int[Integer.SIZE + 1];
        byBits[bitsFor(indexOf(key))]++;
        int total = 1;
        for (int slot = nextSlot(-1); slot >= 0; slot = nextSlot(slot)) {
            byBits[bitsFor(slot < array.length ? slot + 1 : indexOf(keyAt(slot)))]++;
            total++;
        }
        int arrayCount = 0;
        int hashCount = total;
        int fitting = 0;
        for (int bits = 0; bits <= MAX_ARRAY_BITS && 1 << bits < 2 * total; bits++) {
            fitting += byBits[bits];
            if (2 * fitting > 1 << bits) {
                arrayCount = 1 << bits;
                hashCount = total - fitting;
            }
        }
        resize(arrayCount, hashCount);
    }

    private static int bitsFor(int count) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(count - 1);
    }

    /** Changes nothing if it is aborted. */
    private void resize(int arrayCount, int hashCount) {
        budget.allocate(Math.max(0, size(arrayCount, hashCount) - size(array.length, hash.capacity())));
        @Nullable Object[] newArray = arrayCount == array.length ? array : Arrays.copyOf(array, arrayCount);
        HashPart newHash = HashPart.withRoomFor(hashCount);
        for (int slot = arrayCount; slot < array.length; slot++) {
            move(slot, newArray, newHash);
        }
        for (int slot = array.length + hash.capacity() - 1; slot >= array.length; slot--) {
            move(slot, newArray, newHash);
        }
        array = newArray;
        hash = newHash;
    }

    private void move(int slot, @Nullable Object[] newArray, HashPart newHash) {
        budget.step(1);
        Object value = content(slot);
        if (value != null) {
            int index = indexOf(keyAt(slot));
            if (index > 0 && index <= newArray.length) {
                newArray[index - 1] = value;
            } else {
                newHash.add(keyAt(slot), value, budget);
            }
        }
    }

    private static long size(int arrayCount, int hashCount) {
        return (long) arrayCount * Budget.SLOT_BYTES + HashPart.size(hashCount);
    }

    @Override
    long measure(Census census) {
        census.add(metatable);
        census.addAll(array);
        hash.showTo(census);
        return BYTES + size(array.length, hash.capacity());
    }

    @Override
    String typeName() {
        return "table";
    }
}
