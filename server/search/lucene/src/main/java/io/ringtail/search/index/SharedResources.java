package io.ringtail.search.index;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The memory and the merge thread that all indexes of a node share. Safe for concurrent use. */
final class SharedResources {
    /** The share of the buffers' budget that small files may take. */
    private static final int FILE_CACHE_DIVISOR = 4;

    private final BufferBudget buffers;
    private final FileCache cache;
    private final long mergeBytes;
    private final Executor mergeThread;
    private final AtomicInteger longMerges = new AtomicInteger();

    /** Counts the bytes of the files that lie on the heap. */
    static final class FileCache {
        private final AtomicLong freeBytes;

        private FileCache(long bytes) {
            freeBytes = new AtomicLong(bytes);
        }

        boolean hasRoom() {
            return freeBytes.get() > 0;
        }

        void add(long bytes) {
            freeBytes.addAndGet(-bytes);
        }
    }

    SharedResources(long bufferBytes, long mergeBytes, Executor mergeThread) {
        long cacheBytes = bufferBytes / FILE_CACHE_DIVISOR;
        buffers = new BufferBudget(bufferBytes - cacheBytes);
        cache = new FileCache(cacheBytes);
        this.mergeBytes = mergeBytes;
        this.mergeThread = mergeThread;
    }

    BufferBudget buffers() {
        return buffers;
    }

    FileCache cache() {
        return cache;
    }

    long mergeBytes() {
        return mergeBytes;
    }

    Executor mergeThread() {
        return mergeThread;
    }

    /** The count of merges that are not brief, and run in the merge thread or wait for it. */
    AtomicInteger longMerges() {
        return longMerges;
    }
}
