package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import java.util.Arrays;

/**
 * The value of an entry that holds a few numbers for each writer. A writer changes only its own <i>share</i>, so values
 * that were written at the same time merge share by share and lose nothing. It is the idea of the grow-only counter
 * (Shapiro and others, "A comprehensive study of convergent and commutative replicated data types", 2011).
 *
 * <pre>
 *   { varint writer · varint number … } …        the share that was written last comes last
 * </pre>
 *
 * <p>Reused for other values; confined to one thread.
 */
public final class WriterShares {
    /** The writer of all changes that a leader or a single node puts in order. Those never rival each other. */
    public static final int ORDERED_WRITER = 0;

    /** A further writer takes over the share that was written longest ago. A merge may exceed the number. */
    public static final int COUNT_MAX = 16;

    private static final int VALUE_SIZE_MAX = 64 << 10;

    /** How a type merges two versions of one writer's share. */
    @FunctionalInterface
    public interface Join {
        void join(WriterShares into, int share, WriterShares other, int otherShare);
    }

    /** A share is its writer and then its numbers. */
    private final int stride;

    private long[] numbers;
    private int count;

    /** @param numberCount of one share */
    public WriterShares(int numberCount) {
        stride = 1 + numberCount;
        numbers = new long[stride];
    }

    /** Adds two counts that are not negative. A sum that is too large stays at the greatest count. */
    public static long add(long a, long b) {
        return a + b < 0 ? Long.MAX_VALUE : a + b;
    }

    public int count() {
        return count;
    }

    public long get(int share, int index) {
        return numbers[share * stride + 1 + index];
    }

    public void set(int share, int index, long number) {
        numbers[share * stride + 1 + index] = number;
    }

    public WriterShares clear() {
        count = 0;
        return this;
    }

    /** Returns the share of a writer that is about to change it. A new share has only zeros. */
    public int own(int writer) {
        long id = Integer.toUnsignedLong(writer);
        int share = indexOf(id);
        if (share < 0 && count < COUNT_MAX) {
            return append(id);
        }
        // The numbers of a share that is taken over go on counting. They count twice if their writer changes the
        // entry at the same time, but they are never lost.
        int from = Math.max(share, 0);
        if (from < count - 1) {
            int copy = append(id);
            System.arraycopy(numbers, from * stride, numbers, copy * stride, stride);
            count--;
            System.arraycopy(numbers, (from + 1) * stride, numbers, from * stride, (count - from) * stride);
        }
        numbers[(count - 1) * stride] = id;
        return count - 1;
    }

    /** Adds the shares of a value that was written at the same time. */
    public void merge(WriterShares other, Join join) {
        for (int theirs = 0; theirs < other.count; theirs++) {
            long id = other.numbers[theirs * stride];
            int ours = indexOf(id);
            join.join(this, ours < 0 ? append(id) : ours, other, theirs);
        }
    }

    private int indexOf(long id) {
        int share = count - 1;
        while (share >= 0 && numbers[share * stride] != id) {
            share--;
        }
        return share;
    }

    private int append(long id) {
        int at = count * stride;
        if (at == numbers.length) {
            numbers = Arrays.copyOf(numbers, 2 * at);
        }
        Arrays.fill(numbers, at, at + stride, 0);
        numbers[at] = id;
        return count++;
    }

    /** Returns false if the bytes are no such value. */
    public boolean read(byte[] array, int offset, int size) {
        count = 0;
        if (size > VALUE_SIZE_MAX) {
            return false;
        }
        for (int at = offset, end = offset + size; at < end; ) {
            int first = append(0) * stride;
            for (int i = first; i < first + stride; i++) {
                int next = -1;
                for (int shift = 0; next < 0; shift += 7) {
                    if (at == end || shift >= Long.SIZE) {
                        return false;
                    }
                    next = array[at++];
                    numbers[i] |= (next & 0x7FL) << shift;
                }
            }
        }
        return true;
    }

    public EntryBytes write(EntryBytes out) {
        for (int i = 0; i < count * stride; i++) {
            out.addVarint(numbers[i]);
        }
        return out;
    }
}
