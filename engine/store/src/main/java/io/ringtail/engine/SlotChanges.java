package io.ringtail.engine;

import io.ringtail.engine.lock.WriteLock;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows when each hash slot was changed last, so that the result of a walk over a slot can be kept until the slot
 * changes. Time is counted in changes, by each stripe of the write lock for itself.
 *
 * <p>Written under the stripe of the key, read by any thread. A walk that starts after {@link #countAt} was read sees
 * all changes up to that count. For later changes {@link #isChangedSince} is true once the writer has released the
 * lock. Changes that a replay of the log makes are not counted.
 */
public final class SlotChanges {

    /** Of all stripes together. */
    private static final int RECENT_COUNT = 1 << 18;

    /** The counts of all stripes at about one moment. Immutable. */
    public final class Counts {
        private final long[] all = new long[stripeCount];

        private Counts() {
            Arrays.setAll(all, SlotChanges.this::countOf);
        }

        /** What {@link #countAt} would have said. */
        public long at(int slot) {
            return all[stripeOf(slot)];
        }
    }

    private final WriteLock writeLock;
    private final int stripeCount;
    private final int recentEach;
    private final long[] last = new long[HashSlot.COUNT];

    /** For each stripe: when all slots were changed at once. */
    private final long[] lastOfAll;

    /** For each stripe, the upper halves of the tokens of its last changes, by their count. Null until wanted. */
    private int @Nullable [] recent;

    SlotChanges(WriteLock writeLock) {
        this.writeLock = writeLock;
        stripeCount = writeLock.isStriped() ? Stripes.COUNT : 1;
        recentEach = RECENT_COUNT / stripeCount;
        lastOfAll = new long[stripeCount];
    }

    private int stripeOf(int slot) {
        return slot / Stripes.SLOTS_EACH & stripeCount - 1;
    }

    private long countOf(int stripe) {
        return writeLock.counts(stripe).changes();
    }

    private int recentIndex(int stripe, long count) {
        return stripe * recentEach + ((int) count & recentEach - 1);
    }

    void changed(Key key) {
        int stripe = stripeOf(key.slot());
        long next = countOf(stripe) + 1;
        last[key.slot()] = next;
        if (recent != null) {
            recent[recentIndex(stripe, next)] = (int) (key.token() >>> Integer.SIZE);
        }
        writeLock.counts(stripe).countChange();
    }

    /** Brings closer what {@link #changed} will write for these keys. The result means nothing. */
    long prefetch(Key[] keys, int keyCount) {
        long touched = 0;
        for (int i = 0; i < keyCount; i++) {
            touched += last[keys[i].slot()];
        }
        return touched;
    }

    /** The caller holds the whole lock. */
    void allChanged() {
        for (int stripe = 0; stripe < stripeCount; stripe++) {
            lastOfAll[stripe] = countOf(stripe) + 1;
            writeLock.counts(stripe).countChange();
        }
    }

    /** Has the tokens of all later changes kept for a while; see {@link #forEachToken}. */
    public void keepTokens() {
        writeLock.runLocked(() -> recent = recent == null ? new int[RECENT_COUNT] : recent);
    }

    /**
     * Tells the tokens of the changes between two moments, without their lower 32 bits.
     *
     * @param after from after {@link #keepTokens}
     * @return false if there were too many changes, or one of all keys. Then some of the tokens are missing or wrong
     */
    public boolean forEachToken(Counts after, Counts through, LongConsumer taker) {
        int[] tokens = Objects.requireNonNull(recent);
        boolean areAll = true;
        for (int stripe = 0; stripe < stripeCount; stripe++) {
            long from = after.all[stripe];
            long to = through.all[stripe];
            for (long at = from + 1; at <= to && to - from < recentEach; at++) {
                taker.accept((long) tokens[recentIndex(stripe, at)] << Integer.SIZE);
            }
            VarHandle.loadLoadFence();
            areAll &= countOf(stripe) - from < recentEach && lastOfAll[stripe] <= from;
        }
        return areAll;
    }

    public Counts counts() {
        return new Counts();
    }

    /** How many changes there have been in the stripe of a slot. */
    public long countAt(int slot) {
        return countOf(stripeOf(slot));
    }

    /** Grows with every change. */
    public long total() {
        return Arrays.stream(counts().all).sum();
    }

    /** Whether a slot has been changed since {@link #countAt} was {@code then}. */
    public boolean isChangedSince(long then, int slot) {
        return last[slot] > then || lastOfAll[stripeOf(slot)] > then;
    }
}
