package io.ringtail.server.metrics;

import java.util.concurrent.atomic.AtomicLongArray;

/** The time and the bytes of the commands that this node has run, by hash slot. Safe for concurrent use. */
public final class SlotTraffic {
    private static final int SLOTS = 1 << 14;
    private static final int SUMS = 3;

    /** The sums of one slot are neighbours, so that a command seldom writes more than one cache line. */
    private final AtomicLongArray sums = new AtomicLongArray(SUMS * SLOTS);

    public void add(int slot, long nanos, long requestBytes, long replyBytes) {
        sums.addAndGet(SUMS * slot, nanos);
        sums.addAndGet(SUMS * slot + 1, requestBytes);
        sums.addAndGet(SUMS * slot + 2, replyBytes);
    }

    public long micros(int slot) {
        return sums.get(SUMS * slot) / 1000;
    }

    public long requestBytes(int slot) {
        return sums.get(SUMS * slot + 1);
    }

    public long replyBytes(int slot) {
        return sums.get(SUMS * slot + 2);
    }
}
