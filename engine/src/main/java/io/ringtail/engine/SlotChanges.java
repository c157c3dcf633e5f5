package io.ringtail.engine;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows when each hash slot was changed last, so that the result of a walk over a slot can be kept until the slot
 * changes. Time is counted in changes of the store.
 *
 * <p>Written under the store's write lock, read by any thread. A walk that starts after {@link #count} was read sees
 * all changes up to that count. For later changes {@link #isChangedSince} is true once the writer has released the
 * lock. Changes that a replay of the log makes are not counted.
 */
public final class SlotChanges {
    private static final VarHandle COUNT;

    static {
        try {
            COUNT = MethodHandles.lookup().findVarHandle(SlotChanges.class, "count", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private static final int RECENT_COUNT = 1 << 18;

    private final ReentrantLock writeLock;
    private final long[] last = new long[HashSlot.COUNT];
    /** When all of them were changed at once. */
    private long lastOfAll;

    private long count;

    /** The upper halves of the tokens of the last changes, by their count. Null until somebody wants them. */
    private int @Nullable [] recent;

    SlotChanges(ReentrantLock writeLock) {
        this.writeLock = writeLock;
    }

    void changed(Key key) {
        long next = count + 1;
        last[key.slot()] = next;
        if (recent != null) {
            recent[(int) next & (RECENT_COUNT - 1)] = (int) (key.token() >>> Integer.SIZE);
        }
        COUNT.setRelease(this, next);
    }

    /** Brings closer what {@link #changed} will write for these keys. The result means nothing. */
    long prefetch(Key[] keys, int keyCount) {
        long touched = 0;
        for (int i = 0; i < keyCount; i++) {
            touched += last[keys[i].slot()];
        }
        return touched;
    }

    void allChanged() {
        lastOfAll = count + 1;
        COUNT.setRelease(this, count + 1);
    }

    /** Has the tokens of all later changes kept for a while; see {@link #forEachToken}. */
    public void keepTokens() {
        writeLock.lock();
        try {
            recent = recent == null ? new int[RECENT_COUNT] : recent;
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Tells the tokens of the changes after one count through another, without their lower 32 bits.
     *
     * @param after a count from after {@link #keepTokens}
     * @return false if there were too many changes, or one of all keys. Then some of the tokens are missing or wrong
     */
    public boolean forEachToken(long after, long through, LongConsumer taker) {
        int[] tokens = Objects.requireNonNull(recent);
        for (long at = after + 1; at <= through && through - after < RECENT_COUNT; at++) {
            taker.accept((long) tokens[(int) at & (RECENT_COUNT - 1)] << Integer.SIZE);
        }
        VarHandle.loadLoadFence();
        return count() - after < RECENT_COUNT && lastOfAll <= after;
    }

    /** How many changes there have been. */
    public long count() {
        return (long) COUNT.getAcquire(this);
    }

    /** Whether a slot has been changed since {@link #count} was {@code then}. */
    public boolean isChangedSince(long then, int slot) {
        return last[slot] > then || lastOfAll > then;
    }
}
