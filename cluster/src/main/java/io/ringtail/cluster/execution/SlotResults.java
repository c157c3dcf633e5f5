package io.ringtail.cluster.execution;

import io.ringtail.engine.SlotChanges;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ShownElements;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a walk over the live keys of each hash slot has found. A slot is walked again only if it has changed
 * since, or if one of its keys, or a field of one, has expired.
 *
 * <p>So a second walk over all keys is cheap. A result can also be exact: refresh it outside of the exclusive section,
 * and again within, where nothing changes any more.
 *
 * <p>Safe for concurrent use, without locks. Two threads that refresh at the same time both walk.
 */
final class SlotResults<T> {
    /**
     * @param changes how many the store had seen when the walk began
     * @param endMillis when the first of the keys ends, or Long.MAX_VALUE
     */
    private record Result<T>(long changes, long endMillis, T value) {}

    /** Walks the live keys with tokens between two, both inclusive. */
    @FunctionalInterface
    interface Scan {
        RecordCursor keys(long fromToken, long throughToken);
    }

    /** Takes the keys of one slot after the other. Confined to the thread that refreshes. */
    interface Gatherer<T> {
        void take(RecordCursor at);

        /** What has come of the keys taken since this was called last. */
        T result();
    }

    /**
     * Slots that are walked as one stretch: all of them are walked again when one changes that the walk was still to
     * come to.
     */
    private static final int STRETCH_MAX = 256;

    private final SlotChanges changes;
    private final AtomicReferenceArray<@Nullable Result<T>> results = new AtomicReferenceArray<>(HashSlot.COUNT);
    private final AtomicLong slotsWalked = new AtomicLong();

    SlotResults(SlotChanges changes) {
        this.changes = changes;
    }

    /** What the last walk over a slot has come to; null before the first. */
    @Nullable T of(int slot) {
        Result<T> result = results.get(slot);
        return result == null ? null : result.value;
    }

    /** How many slots have been walked so far, each as often as it was. */
    long slotsWalked() {
        return slotsWalked.get();
    }

    /** Whether the slot would be walked again. */
    private boolean isStale(int slot, long nowMillis) {
        Result<T> result = results.get(slot);
        return result == null || nowMillis >= result.endMillis || changes.isChangedSince(result.changes, slot);
    }

    /** Walks all slots again that it has to; how many those were. */
    int refresh(long nowMillis, Scan scan, Gatherer<T> gatherer) {
        int walked = 0;
        int slot = 0;
        while (slot < HashSlot.COUNT) {
            int first = slot;
            while (slot < HashSlot.COUNT && slot - first < STRETCH_MAX && isStale(slot, nowMillis)) {
                slot++;
            }
            if (slot > first) {
                walk(first, slot, nowMillis, scan, gatherer);
                walked += slot - first;
            } else {
                slot++;
            }
        }
        return walked;
    }

    /** Walks slots, the last exclusive, as one stretch. */
    void walk(int first, int end, long nowMillis, Scan scan, Gatherer<T> gatherer) {
        slotsWalked.addAndGet(end - first);
        long before = changes.count();
        int slot = first;
        long endMillis = Long.MAX_VALUE;
        try (RecordCursor cursor = scan.keys(HashSlot.firstToken(first), HashSlot.lastToken(end - 1))) {
            while (cursor.next()) {
                for (; slot < cursor.key().slot(); slot++) {
                    results.set(slot, new Result<>(before, endMillis, gatherer.result()));
                    endMillis = Long.MAX_VALUE;
                }
                endMillis = Math.min(endMillis, mayGoMillis(cursor.record(), nowMillis));
                gatherer.take(cursor);
            }
        }
        for (; slot < end; slot++) {
            results.set(slot, new Result<>(before, endMillis, gatherer.result()));
            endMillis = Long.MAX_VALUE;
        }
    }

    /** A live key stays until then unless it is written. A hash also goes with its last field. */
    private static long mayGoMillis(Record live, long nowMillis) {
        long first = live.expireAtMillis() == 0 ? Long.MAX_VALUE : live.expireAtMillis();
        if (live.collectionType() != CollectionType.HASH || !live.hasEnds()) {
            return first;
        }
        ShownElements fields = new ShownElements().of(live, nowMillis);
        long outsideMillis = fields.outsideEndMillis();
        return Math.min(Math.min(first, fields.nextEndMillis()), outsideMillis == 0 ? first : outsideMillis);
    }
}
