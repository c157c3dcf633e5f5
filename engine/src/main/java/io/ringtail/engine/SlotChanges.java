package io.ringtail.engine;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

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

    private final long[] last = new long[HashSlot.COUNT];
    /** When all of them were changed at once. */
    private long lastOfAll;

    private long count;

    SlotChanges() {}

    void changed(Key key) {
        long next = count + 1;
        last[key.slot()] = next;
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

    /** How many changes there have been. */
    public long count() {
        return (long) COUNT.getAcquire(this);
    }

    /** Whether a slot has been changed since {@link #count} was {@code then}. */
    public boolean isChangedSince(long then, int slot) {
        return last[slot] > then || lastOfAll > then;
    }
}
