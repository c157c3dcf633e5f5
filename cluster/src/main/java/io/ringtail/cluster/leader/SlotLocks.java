package io.ringtail.cluster.leader;

import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One lock per hash slot. Commands that read and then write hold it alone; writes that read nothing share it. A command
 * that has to wait is called back on its loop, first come, first served.
 *
 * <p>One instance per node, shared by its loops. Safe for concurrent use; no callback runs under the monitors inside.
 */
public final class SlotLocks {

    /** Commands that may wait for one slot. */
    public static final int MAX_WAITING = 100_000;

    /** The error reply for {@link Grant#REFUSED}. */
    public static final String TOO_MANY = "ERR too many commands wait for the slot of this key";

    private static final int STRIPES = 64;
    private static final int ALONE = -1;

    private record Waiter(Loop loop, boolean shares, Runnable granted) {}

    private final Object[] stripes = new Object[STRIPES];

    /** How many share each lock, or {@link #ALONE}. */
    private final int[] holders = new int[HashSlot.COUNT];

    @SuppressWarnings("unchecked")
    private final @Nullable ArrayDeque<Waiter>[] waiting = new ArrayDeque[HashSlot.COUNT];

    public SlotLocks() {
        Arrays.setAll(stripes, _ -> new Object());
    }

    /** What came of asking for a lock. */
    public enum Grant {
        /** It is the caller's now. */
        NOW,
        /** {@code granted} will be called on its loop, and has the lock then. */
        LATER,
        /** Too many wait already. */
        REFUSED
    }

    public Grant acquire(int slot, Loop loop, Runnable granted) {
        return acquire(slot, false, loop, granted);
    }

    Grant acquire(int slot, boolean shares, Loop loop, Runnable granted) {
        synchronized (stripes[slot & (STRIPES - 1)]) {
            ArrayDeque<Waiter> queue = holders[slot] == 0 ? null : waiting[slot];
            if (queue == null && take(slot, shares)) {
                return Grant.NOW;
            }
            if (queue == null) {
                queue = new ArrayDeque<>();
                waiting[slot] = queue;
            } else if (queue.size() >= MAX_WAITING) {
                return Grant.REFUSED;
            }
            queue.add(new Waiter(loop, shares, granted));
            return Grant.LATER;
        }
    }

    private boolean take(int slot, boolean shares) {
        boolean isFree = holders[slot] == 0 || (shares && holders[slot] != ALONE);
        if (isFree) {
            holders[slot] = shares ? holders[slot] + 1 : ALONE;
        }
        return isFree;
    }

    /** Takes the lock if nobody has it. */
    public boolean tryAcquire(int slot) {
        synchronized (stripes[slot & (STRIPES - 1)]) {
            return take(slot, false);
        }
    }

    /** Hands the lock on to those who have waited longest. */
    public void release(int slot) {
        List<Waiter> next;
        synchronized (stripes[slot & (STRIPES - 1)]) {
            holders[slot] = Math.max(0, holders[slot] - 1);
            ArrayDeque<Waiter> queue = waiting[slot];
            if (queue == null) {
                return;
            }
            next = new ArrayList<>(1);
            while (!queue.isEmpty() && take(slot, queue.element().shares)) {
                next.add(queue.remove());
            }
            waiting[slot] = queue.isEmpty() ? null : queue;
        }
        next.forEach(waiter -> waiter.loop.execute(waiter.granted));
    }

    /** How many are held: none when nothing is under way. */
    public int heldCount() {
        return heldCount(0, HashSlot.COUNT);
    }

    int heldCount(int firstSlot, int slots) {
        int count = 0;
        for (int slot = firstSlot; slot < firstSlot + slots; slot++) {
            synchronized (stripes[slot & (STRIPES - 1)]) {
                count += holders[slot] == 0 ? 0 : 1;
            }
        }
        return count;
    }
}
