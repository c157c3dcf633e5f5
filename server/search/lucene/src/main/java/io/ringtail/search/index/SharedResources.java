package io.ringtail.search.index;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory and the merge thread that all indexes of a node share. Safe for concurrent use.
 *
 * @param longMerges the count of merges that are not brief, and run in the merge thread or wait for it
 */
record SharedResources(
        BufferBudget buffers, FileCache cache, long mergeBytes, Executor mergeThread, AtomicInteger longMerges) {
    /** The share of the buffers' budget that small files may take. */
    private static final int FILE_CACHE_DIVISOR = 4;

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

    static SharedResources of(long bufferBytes, long mergeBytes, Executor mergeThread) {
        long cacheBytes = bufferBytes / FILE_CACHE_DIVISOR;
        BufferBudget buffers = new BufferBudget(bufferBytes - cacheBytes);
        return new SharedResources(buffers, new FileCache(cacheBytes), mergeBytes, mergeThread, new AtomicInteger());
    }
}
