package io.ringtail.server.job;

import io.ringtail.engine.record.HashSlot;

/**
 * The slots that one event loop keeps writing, for its own clients or those of other nodes. Other replicas would seldom
 * confirm a read of such a slot, so the read goes into the leader's group. Confined to the loop.
 */
public final class BusySlots {

    private static final int RECENT_MILLIS = 5;

    // Both are empty on a node that has always been alone.
    private int[] openLanes = {};
    private int[] writtenMillis = {};
    private int allOpenLanes;

    /** A pipeline or another node has jobs under way for a slot. */
    public void opened(int slot) {
        if (openLanes.length == 0) {
            openLanes = new int[HashSlot.COUNT];
            writtenMillis = new int[HashSlot.COUNT];
        }
        openLanes[slot]++;
        allOpenLanes++;
    }

    public void closed(int slot) {
        openLanes[slot]--;
        allOpenLanes--;
    }

    /** Such a job has been answered, and was no read. */
    public void written(int slot, long nowMillis) {
        writtenMillis[slot] = (int) nowMillis;
    }

    public boolean isEmpty() {
        return allOpenLanes == 0;
    }

    /** A leader that has fallen silent answers no writes, so reads soon stop going to it. */
    public boolean has(int slot, long nowMillis) {
        return !isEmpty()
                && openLanes[slot] > 0
                && Integer.compareUnsigned((int) nowMillis - writtenMillis[slot], RECENT_MILLIS) <= 0;
    }
}
