package io.ringtail.cluster.scan;

import io.ringtail.engine.SlotChanges;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ShownElements;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a scan over the live keys of each hash slot has found. A slot is scanned again only if it has changed
 * since, or if one of its keys, or a field of one, has expired.
 *
 * <p>So a second scan over all keys is cheap. A result can also be exact: refresh it outside of the exclusive section,
 * and again within, where nothing changes any more.
 *
 * <p>Safe for concurrent use, without locks. Two threads that refresh at the same time both scan.
 */
public final class SlotResults<T> {
    /**
     * @param changes how many its stripe had seen when the scan began
     * @param endMillis when the first of the keys ends, or Long.MAX_VALUE
     */
    private record Result<T>(long changes, long endMillis, T value) {}

    /** Scans the live keys with tokens between two, both inclusive. */
    @FunctionalInterface
    public interface Scan {
        RecordCursor keys(long fromToken, long throughToken);
    }

    /** Takes the keys of one slot after the other. Confined to the thread that refreshes. */
    public interface Gatherer<T> {
        void take(RecordCursor at);

        /** What has come of the keys taken since this was called last. */
        T result();
    }

    /**
     * Slots that are scanned as one stretch: all of them are scanned again when one changes that the scan was still to
     * come to.
     */
    private static final int STRETCH_MAX = 256;

    private final SlotChanges changes;
    private final AtomicReferenceArray<@Nullable Result<T>> results = new AtomicReferenceArray<>(HashSlot.COUNT);

    public SlotResults(SlotChanges changes) {
        this.changes = changes;
    }

    /** What the last scan over a slot has come to; null before the first. */
    public @Nullable T of(int slot) {
        Result<T> result = results.get(slot);
        return result == null ? null : result.value;
    }

    /** Whether the slot would be scanned again. */
    private boolean isStale(int slot, long nowMillis) {
        Result<T> result = results.get(slot);
        return result == null || nowMillis >= result.endMillis || changes.isChangedSince(result.changes, slot);
    }

    /** Scans all slots again that it has to; how many those were. */
    public int refresh(long nowMillis, Scan scan, Gatherer<T> gatherer) {
        int scanned = 0;
        int slot = 0;
        while (slot < HashSlot.COUNT) {
            int first = slot;
            while (slot < HashSlot.COUNT && slot - first < STRETCH_MAX && isStale(slot, nowMillis)) {
                slot++;
            }
            if (slot > first) {
                scan(first, slot, nowMillis, scan, gatherer);
                scanned += slot - first;
            } else {
                slot++;
            }
        }
        return scanned;
    }

    /** Scans slots, the last exclusive, as one stretch. */
    private void scan(int first, int end, long nowMillis, Scan scan, Gatherer<T> gatherer) {
        SlotChanges.Counts before = changes.counts();
        int slot = first;
        long endMillis = Long.MAX_VALUE;
        try (RecordCursor cursor = scan.keys(HashSlot.firstToken(first), HashSlot.lastToken(end - 1))) {
            while (cursor.next()) {
                for (; slot < cursor.key().slot(); slot++) {
                    results.set(slot, new Result<>(before.at(slot), endMillis, gatherer.result()));
                    endMillis = Long.MAX_VALUE;
                }
                endMillis = Math.min(endMillis, mayGoMillis(cursor.record(), nowMillis));
                gatherer.take(cursor);
            }
        }
        for (; slot < end; slot++) {
            results.set(slot, new Result<>(before.at(slot), endMillis, gatherer.result()));
            endMillis = Long.MAX_VALUE;
        }
    }

    /** A live key stays until then unless it is written. A hash also goes with its last field. */
    static long mayGoMillis(Record live, long nowMillis) {
        long first = live.expireAtMillis() == 0 ? Long.MAX_VALUE : live.expireAtMillis();
        if (live.collectionType() != CollectionType.HASH || !live.hasEnds()) {
            return first;
        }
        ShownElements fields = new ShownElements().of(live, nowMillis);
        long outsideMillis = fields.outsideEndMillis();
        return Math.min(Math.min(first, fields.nextEndMillis()), outsideMillis == 0 ? first : outsideMillis);
    }
}
