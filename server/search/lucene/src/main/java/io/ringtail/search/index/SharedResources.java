package io.ringtail.search.index;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory and the merge thread that all indexes of a node share. Safe for concurrent use.
 *
 * @param freeCacheBytes what is left for small files on the heap
 * @param longMerges the count of merges that are not brief, and run in the merge thread or wait for it
 */
record SharedResources(
        BufferBudget buffers,
        AtomicLong freeCacheBytes,
        long mergeBytes,
        Executor mergeThread,
        AtomicInteger longMerges) {
    /** The share of the buffers' budget that small files may take. */
    private static final int FILE_CACHE_DIVISOR = 4;

    static SharedResources of(long bufferBytes, long mergeBytes, Executor mergeThread) {
        long cacheBytes = bufferBytes / FILE_CACHE_DIVISOR;
        BufferBudget buffers = new BufferBudget(bufferBytes - cacheBytes);
        return new SharedResources(buffers, new AtomicLong(cacheBytes), mergeBytes, mergeThread, new AtomicInteger());
    }
}
