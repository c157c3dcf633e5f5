package io.ringtail.engine;

import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.memtable.Memtable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A memtable, the place in the log from which its content can be replayed, and how many views hold it.
 *
 * <p>Made by the store. The counting is safe for concurrent use; the last release frees the memory.
 */
final class MemtableHandle {
    final Memtable memtable;
    final LogPosition logStart;
    /** Whether the log has a change of a part of one of its values. Set under any stripe, and read under all. */
    boolean isPatched;

    /** Bytes of the pages that write-backs have put into it. */
    final AtomicLong writtenBackBytes = new AtomicLong();

    /** Whether the next append is to replace it, although it has room. */
    volatile boolean isDue;

    /** See {@link DeadBytes#allowanceBytes}; 0 unless it was replaced because most of it was dead. */
    volatile long allowanceBytes;

    /** What it had used when it became the active one. */
    final long emptyBytes;

    /** Up to where its pages have been asked for. Written by the {@link Prefaulter}. */
    volatile long prefaultedBytes;

    private final AtomicInteger references = new AtomicInteger();

    MemtableHandle(Memtable memtable, LogPosition logStart) {
        this.memtable = memtable;
        this.logStart = logStart;
        this.emptyBytes = memtable.usedBytes();
    }

    void retain() {
        references.incrementAndGet();
    }

    void release() {
        if (references.decrementAndGet() == 0) {
            memtable.close();
        }
    }
}
