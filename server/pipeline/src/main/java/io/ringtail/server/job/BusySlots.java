package io.ringtail.server.job;

import io.ringtail.engine.record.HashSlot;
import java.util.BitSet;

/**
 * The slots that one event loop keeps writing, for its own clients or those of other nodes. Other replicas would seldom
 * confirm a read of such a slot, so the read goes into the leader's group. So do the plain reads and writes of a slot
 * at which pipelines stall. Confined to the loop.
 */
public final class BusySlots {

    private static final int RECENT_MILLIS = 5;
    private static final int STALL_MILLIS = 500;

    // Both are empty on a node that has always been alone.
    private int[] furtherLanes = {};
    private int[] writtenMillis = {};

    private int[] stalledMillis = {};
    // Every job asks about its slot. These bits stay in the processor's cache, and the arrays do not.
    private final BitSet open = new BitSet();
    private final BitSet shared = new BitSet();
    private final BitSet mayStall = new BitSet();

    /** 0 if no slot has stalled lately. */
    private long lastStallMillis;

    /** A pipeline or another node has jobs under way for a slot. */
    public void opened(int slot) {
        if (furtherLanes.length == 0) {
            furtherLanes = new int[HashSlot.COUNT];
            writtenMillis = new int[HashSlot.COUNT];
        }
        if (open.get(slot)) {
            furtherLanes[slot]++;
            shared.set(slot);
        }
        open.set(slot);
    }

    public void closed(int slot) {
        if (shared.get(slot)) {
            shared.set(slot, --furtherLanes[slot] > 0);
        } else {
            open.clear(slot);
        }
    }

    /** How many pipelines and batches of other nodes have jobs under way for a slot. */
    public int laneCount(int slot) {
        return shared.get(slot) ? 1 + furtherLanes[slot] : open.get(slot) ? 1 : 0;
    }

    /** Such a job has been answered, and was no read. */
    public void written(int slot, long nowMillis) {
        writtenMillis[slot] = (int) nowMillis;
    }

    /** A pipeline has had to wait between a read and a plain write of a slot that this node leads. */
    public void stalled(int slot, long nowMillis) {
        if (stalledMillis.length == 0) {
            stalledMillis = new int[HashSlot.COUNT];
        }
        stalledMillis[slot] = (int) nowMillis;
        mayStall.set(slot);
        lastStallMillis = nowMillis;
    }

    public boolean hasStalls() {
        return lastStallMillis != 0;
    }

    /**
     * Only if there {@linkplain #hasStalls are stalls}. In a group, reads and writes follow each other without a wait.
     */
    public boolean stalls(int slot, long nowMillis) {
        lastStallMillis = nowMillis - lastStallMillis > STALL_MILLIS ? 0 : lastStallMillis;
        if (mayStall.get(slot) && Integer.compareUnsigned((int) nowMillis - stalledMillis[slot], STALL_MILLIS) > 0) {
            mayStall.clear(slot);
        }
        return mayStall.get(slot);
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** A leader that has fallen silent answers no writes, so reads soon stop going to it. */
    public boolean has(int slot, long nowMillis) {
        return open.get(slot) && Integer.compareUnsigned((int) nowMillis - writtenMillis[slot], RECENT_MILLIS) <= 0;
    }
}
