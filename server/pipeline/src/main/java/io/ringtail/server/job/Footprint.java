package io.ringtail.server.job;

import java.util.Arrays;

/**
 * What a job may touch, as far as the order of its pipeline depends on it. Reused for every job of an event loop;
 * confined to it.
 */
public final class Footprint {

    private static final int KEPT_SLOTS = 1024;

    public enum Reach {
        /** It neither sees nor changes what other jobs do, as {@code PING}. */
        NOTHING,
        /** It uses the slots of its keys. */
        SLOTS,
        /** It may use any key, or subscribers hear of it, or it is about the server. */
        EVERYTHING
    }

    /** Whether a job runs in the group of its first slot, behind earlier jobs. */
    public enum Queueing {
        NEVER,
        /** A read or a write that by itself needs no group. */
        BEHIND_OTHERS,
        ALWAYS
    }

    private Reach reach = Reach.NOTHING;
    private Queueing queueing = Queueing.NEVER;
    private int[] slots = new int[4];
    private int count;

    public Footprint begin(Reach its, Queueing queues) {
        reach = its;
        queueing = queues;
        slots = slots.length > KEPT_SLOTS ? new int[4] : slots;
        count = 0;
        return this;
    }

    public Footprint add(int slot) {
        slots = count < slots.length ? slots : Arrays.copyOf(slots, 2 * count);
        slots[count++] = slot;
        return this;
    }

    public Reach reach() {
        return reach;
    }

    public boolean mayQueue() {
        return queueing != Queueing.NEVER && count > 0;
    }

    public boolean needsQueue() {
        return queueing == Queueing.ALWAYS;
    }

    public int slotCount() {
        return count;
    }

    public int slot(int index) {
        return slots[index];
    }
}
