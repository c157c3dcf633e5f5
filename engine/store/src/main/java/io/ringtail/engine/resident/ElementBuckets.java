package io.ringtail.engine.resident;

import io.ringtail.engine.io.BlockPool;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The {@link SortedElements} of one collection off the heap, divided by the first bits of their hashes. So a change or
 * a random pick copies a few kilobytes at any size. Guarded by the stripe of its owner, who frees it.
 */
final class ElementBuckets {
    private static final int BUCKET_BYTES = 1024;
    /** A collection that has grown so many times needs more buckets. */
    private static final int GROWTH_MAX = 8;

    private final BlockPool pool;
    private final int bits;
    /** 0 for a bucket that has never been written. */
    private final long[] blocks;

    private final int[] sizes;
    private final int[] counts;
    private int size;

    ElementBuckets(BlockPool pool, int expectedBytes) {
        this.pool = pool;
        bits = Integer.SIZE - Integer.numberOfLeadingZeros(expectedBytes / (2 * BUCKET_BYTES));
        blocks = new long[1 << bits];
        sizes = new int[blocks.length];
        counts = new int[blocks.length];
    }

    /** Takes all elements of a scan that has not begun. */
    void fill(SortedElements all) {
        boolean hasMore = all.next();
        for (int bucket = 0; bucket < blocks.length; bucket++) {
            int start = all.offset();
            int count = 0;
            for (; hasMore && bucketOf(all.hash()) == bucket; hasMore = all.next()) {
                count++;
            }
            write(bucket, all.array(), start, all.offset() - start, count);
        }
    }

    int bucketOf(long hash) {
        return bits == 0 ? 0 : (int) (hash >>> -bits);
    }

    /** Exclusive. The first bucket does not count, because all of its elements may lie before the span. */
    int endOf(HashSpan span) {
        int end = bucketOf(span.fromHash()) + 1;
        for (int count = span.fromHash() == 0 ? counts[0] : 0; count < span.count() && end < blocks.length; end++) {
            count += counts[end];
        }
        return end;
    }

    int size() {
        return size;
    }

    /** Of the buckets {@code [first, end)}. */
    int size(int first, int end) {
        int bytes = 0;
        for (int bucket = first; bucket < end; bucket++) {
            bytes += sizes[bucket];
        }
        return bytes;
    }

    boolean isOutgrown() {
        return size > GROWTH_MAX * BUCKET_BYTES << bits;
    }

    SortedElements copy(int first, int end, byte[] array, int offset, OptionalLong digest) {
        int at = offset;
        int count = 0;
        for (int bucket = first; bucket < end; bucket++) {
            pool.region(blocks[bucket]).read(BlockPool.offset(blocks[bucket]), array, at, sizes[bucket]);
            at += sizes[bucket];
            count += counts[bucket];
        }
        return new SortedElements(
                array, offset, at - offset, count, digest, end == blocks.length ? 0 : (long) end << -bits);
    }

    void write(int bucket, byte[] array, int offset, int newSize, int count) {
        long old = blocks[bucket];
        if (old == 0 || BlockPool.capacityFor(sizes[bucket]) != BlockPool.capacityFor(newSize)) {
            blocks[bucket] = pool.allocate(newSize);
            if (old != 0) {
                pool.free(old);
            }
        }
        pool.region(blocks[bucket]).write(BlockPool.offset(blocks[bucket]), array, offset, newSize);
        size += newSize - sizes[bucket];
        sizes[bucket] = newSize;
        counts[bucket] = count;
    }

    void free() {
        LongStream.of(blocks).filter(block -> block != 0).forEach(pool::free);
    }
}
