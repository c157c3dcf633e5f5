package io.ringtail.engine.sstable;

import io.ringtail.engine.io.Region;
import io.ringtail.engine.io.Regions;
import java.util.ArrayList;

/**
 * A list of longs outside the heap, for what a {@link SstableWriter} keeps of each entry and block. On the heap these
 * megabytes would be copied by every young collection during a flush. Its owner closes it. Confined to one thread.
 */
final class Words implements AutoCloseable {
    private static final int SLAB_SHIFT = 15;
    private static final int SLAB_WORDS = 1 << SLAB_SHIFT;

    private final ArrayList<Region> slabs = new ArrayList<>();
    private int count;

    int count() {
        return count;
    }

    void add(long word) {
        if (count >>> SLAB_SHIFT == slabs.size()) {
            slabs.add(Regions.allocate((long) SLAB_WORDS * Long.BYTES));
        }
        set(count++, word);
    }

    long get(int index) {
        return slabs.get(index >>> SLAB_SHIFT).getLong(offsetOf(index));
    }

    void set(int index, long word) {
        slabs.get(index >>> SLAB_SHIFT).putLong(offsetOf(index), word);
    }

    private static long offsetOf(int index) {
        return (long) (index & (SLAB_WORDS - 1)) * Long.BYTES;
    }

    @Override
    public void close() {
        slabs.forEach(Region::close);
        slabs.clear();
    }
}
