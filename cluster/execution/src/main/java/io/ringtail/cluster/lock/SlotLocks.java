package io.ringtail.cluster.lock;

import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.HashSlot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * One lock per hash slot. Commands that read and then write hold it alone; writes that read nothing share it. A command
 * that has to wait is called back on its loop, first come, first served.
 *
 * <p>One instance per node, shared by its loops. Safe for concurrent use; no callback runs under the monitor.
 */
public final class SlotLocks {

    /** Commands that may wait for one slot. */
    public static final int MAX_WAITING = 100_000;

    /** The error reply for {@link Grant#REFUSED}. */
    public static final String TOO_MANY = "ERR too many commands wait for the slot of this key";

    private static final int ALONE = 1 << 29;
    private static final int AWAITED = 1 << 30;

    private record Waiter(Loop loop, boolean shares, Runnable granted) {}

    /** By slot: how many share the lock, or {@link #ALONE}; and {@link #AWAITED} while it has a queue. */
    private final AtomicIntegerArray states = new AtomicIntegerArray(HashSlot.COUNT);
    /** By slot. Guarded by this. */
    private final Map<Integer, ArrayDeque<Waiter>> waiting = new HashMap<>();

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

    public Grant acquire(int slot, boolean shares, Loop loop, Runnable granted) {
        return take(slot, shares, 0) ? Grant.NOW : queue(slot, new Waiter(loop, shares, granted));
    }

    private synchronized Grant queue(int slot, Waiter waiter) {
        ArrayDeque<Waiter> queue = waiting.get(slot);
        if (queue == null) {
            // From here on every release comes to the monitor. One may have come just before.
            states.addAndGet(slot, AWAITED);
            if (take(slot, waiter.shares, AWAITED)) {
                states.addAndGet(slot, -AWAITED);
                return Grant.NOW;
            }
            queue = new ArrayDeque<>();
            waiting.put(slot, queue);
        } else if (queue.size() >= MAX_WAITING) {
            return Grant.REFUSED;
        }
        queue.add(waiter);
        return Grant.LATER;
    }

    /** @param passed {@link #AWAITED} for the first in the queue, and 0 for anybody else */
    private boolean take(int slot, boolean shares, int passed) {
        int obstacles = (shares ? ALONE | AWAITED : -1) & ~passed;
        for (int state = states.get(slot); (state & obstacles) == 0; state = states.get(slot)) {
            if (states.compareAndSet(slot, state, state + (shares ? 1 : ALONE))) {
                return true;
            }
        }
        return false;
    }

    /** Takes the lock if nobody has it. */
    public boolean tryAcquire(int slot) {
        return take(slot, false, 0);
    }

    /** Whether a command has the lock that shares it with no other. */
    public boolean isHeldAlone(int slot) {
        return (states.get(slot) & ALONE) != 0;
    }

    /** Brings a lock closer to the processor, if the caller keeps the result: the compiler drops an unused read. */
    public int prefetch(int slot) {
        return states.getPlain(slot);
    }

    /** Hands the lock on to those who have waited longest. */
    public void release(int slot) {
        int state = states.get(slot);
        assert (state & ~AWAITED) != 0 : "nobody holds the lock of slot " + slot;
        if (states.addAndGet(slot, (state & ALONE) != 0 ? -ALONE : -1) == AWAITED) {
            handOn(slot).forEach(waiter -> waiter.loop.execute(waiter.granted));
        }
    }

    private synchronized List<Waiter> handOn(int slot) {
        List<Waiter> next = new ArrayList<>(1);
        ArrayDeque<Waiter> queue = waiting.get(slot);
        while (queue != null && !queue.isEmpty() && take(slot, queue.element().shares, AWAITED)) {
            next.add(queue.remove());
        }
        if (queue != null && queue.isEmpty()) {
            waiting.remove(slot);
            states.addAndGet(slot, -AWAITED);
        }
        return next;
    }

    /** How many are held: none when nothing is under way. */
    public int heldCount() {
        return heldCount(0, HashSlot.COUNT);
    }

    public int heldCount(int firstSlot, int slots) {
        int count = 0;
        for (int slot = firstSlot; slot < firstSlot + slots; slot++) {
            count += states.get(slot) == 0 ? 0 : 1;
        }
        return count;
    }
}
