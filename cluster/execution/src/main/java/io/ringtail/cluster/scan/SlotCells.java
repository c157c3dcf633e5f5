package io.ringtail.cluster.scan;

import io.ringtail.engine.SlotChanges;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The {@link Cell}s of all hash slots. A cell is scanned again only if one of its keys has been written or may have
 * expired. So a count costs by what has changed since the last one. A list of keys is kept the same way. A result is
 * exact if it is refreshed outside of the exclusive section, and again within.
 *
 * <p>Confined to one thread, or guarded by its owner.
 */
public final class SlotCells {
    /** Slots that one cursor scans, if all their cells are due. */
    private static final int STRETCH_MAX = 256;

    private static final long PREFIX_MASK = -1L << Integer.SIZE;

    /** Scans the live keys with tokens between two, both inclusive. */
    @FunctionalInterface
    public interface Scan {
        RecordCursor keys(long fromToken, long throughToken);
    }

    /** A scan that can stop before a key. */
    private static final class Keys implements AutoCloseable {
        final RecordCursor cursor;
        boolean isAtKey;

        Keys(RecordCursor cursor) {
            this.cursor = cursor;
        }

        boolean hasKeyThrough(long token) {
            return isAtKey && Long.compareUnsigned(cursor.key().token(), token) <= 0;
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    private final SlotChanges changes;
    private final Predicate<Key> isListed;
    private final Cell[][] cells = new Cell[HashSlot.COUNT][];

    /** Of the cells of each slot. */
    private final Cell[] sums = new Cell[HashSlot.COUNT];

    /** When a cell of each slot is due for a scan, at the earliest. So a count visits no cell of an unchanged slot. */
    private final long[] dueMillis = new long[HashSlot.COUNT];

    // Of the sums of all slots, by database.
    private final long[] keyTotals = new long[Key.MAX_DATABASES];
    private final long[] expiringTotals = new long[Key.MAX_DATABASES];

    /** The changes of the store up to these counts have invalidated their cells. */
    private SlotChanges.Counts seenChanges;

    private long keysScanned;
    private int slotsScanned;

    /**
     * @param changes {@linkplain SlotChanges#keepTokens keeps tokens}
     * @param isListed which keys are kept by name, besides being counted
     */
    public SlotCells(SlotChanges changes, Predicate<Key> isListed) {
        this.isListed = isListed;
        this.changes = changes;
        seenChanges = changes.counts();
        for (int slot = 0; slot < HashSlot.COUNT; slot++) {
            sums[slot] = new Cell(HashSlot.firstToken(slot));
            sums[slot].invalidate();
            cells[slot] = new Cell[] {sums[slot]};
        }
        Arrays.fill(dueMillis, Long.MIN_VALUE);
    }

    /** As of the slot's last refresh. */
    Cell sumOf(int slot) {
        return sums[slot];
    }

    /** Fills arrays by database with the live keys, and with those that expire, as of each slot's last refresh. */
    void copyTotals(long[] keys, long[] expiring) {
        System.arraycopy(keyTotals, 0, keys, 0, keyTotals.length);
        System.arraycopy(expiringTotals, 0, expiring, 0, expiringTotals.length);
    }

    long keysScanned() {
        return keysScanned;
    }

    /** The listed user keys of a slot, as of its last refresh. */
    public List<byte[]> listedIn(int slot) {
        return sums[slot].listed();
    }

    /** Brings all slots up to date. Returns how many of them had to be scanned, wholly or in part. */
    public int refreshAll(long nowMillis, Scan scan) {
        slotsScanned = 0;
        int ignored = refresh(0, HashSlot.COUNT, Long.MAX_VALUE, nowMillis, scan);
        return slotsScanned;
    }

    /**
     * Brings the slots {@code [first, end)} up to date.
     *
     * @param keysMax after so many scanned keys it stops at the end of a slot
     * @return the first slot that is not up to date
     */
    int refresh(int first, int end, long keysMax, long nowMillis, Scan scan) {
        invalidateChanged();
        long before = keysScanned;
        int slot = first;
        while (slot < end && keysScanned - before < keysMax) {
            if (dueMillis[slot] > nowMillis) {
                slot++;
                continue;
            }
            int stretchEnd = slot;
            while (stretchEnd < end && stretchEnd - slot < STRETCH_MAX && areAllDue(stretchEnd, nowMillis)) {
                stretchEnd++;
            }
            if (stretchEnd == slot) {
                rescanDue(slot++, nowMillis, scan);
                continue;
            }
            try (Keys keys = new Keys(scan.keys(HashSlot.firstToken(slot), HashSlot.lastToken(stretchEnd - 1)))) {
                keys.isAtKey = keys.cursor.next();
                for (; slot < stretchEnd && keysScanned - before < keysMax; slot++) {
                    List<Cell> made = new ArrayList<>();
                    count(keys, HashSlot.firstToken(slot), HashSlot.lastToken(slot), nowMillis, made);
                    install(slot, made);
                }
            }
        }
        return slot;
    }

    private void invalidateChanged() {
        SlotChanges.Counts count = changes.counts();
        if (!changes.forEachToken(seenChanges, count, this::invalidate)) {
            for (int slot = 0; slot < HashSlot.COUNT; slot++) {
                if (changes.isChangedSince(seenChanges.at(slot), slot)) {
                    dueMillis[slot] = Long.MIN_VALUE;
                    List.of(cells[slot]).forEach(Cell::invalidate);
                }
            }
        }
        seenChanges = count;
    }

    private void invalidate(long token) {
        int slot = HashSlot.ofToken(token);
        Cell[] all = cells[slot];
        int low = 0;
        for (int high = all.length - 1; low < high; ) {
            int middle = (low + high + 1) >>> 1;
            if (Long.compareUnsigned(all[middle].firstToken, token) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        all[low].invalidate();
        dueMillis[slot] = Long.MIN_VALUE;
    }

    private boolean areAllDue(int slot, long nowMillis) {
        for (Cell cell : cells[slot]) {
            if (cell.endMillis > nowMillis) {
                return false;
            }
        }
        return true;
    }

    private void rescanDue(int slot, long nowMillis, Scan scan) {
        Cell[] old = cells[slot];
        List<Cell> made = new ArrayList<>();
        for (int from = 0; from < old.length; ) {
            int to = from;
            while (to < old.length && old[to].endMillis <= nowMillis) {
                to++;
            }
            if (to == from) {
                made.add(old[from++]);
                continue;
            }
            long lastToken = to == old.length ? HashSlot.lastToken(slot) : old[to].firstToken - 1;
            try (Keys keys = new Keys(scan.keys(old[from].firstToken, lastToken))) {
                keys.isAtKey = keys.cursor.next();
                count(keys, old[from].firstToken, lastToken, nowMillis, made);
            }
            from = to;
        }
        install(slot, made);
    }

    /** Cuts a range into cells. A small rest joins the cell before it, so that one more key makes no new cell. */
    private void count(Keys keys, long firstToken, long lastToken, long nowMillis, List<Cell> into) {
        int firstIndex = into.size();
        Cell cell = new Cell(firstToken);
        into.add(cell);
        long lastPrefix = firstToken;
        int count = 0;
        for (; keys.hasKeyThrough(lastToken); keys.isAtKey = keys.cursor.next()) {
            Key key = keys.cursor.key();
            long prefix = key.token() & PREFIX_MASK;
            if (count >= Cell.KEYS && prefix != lastPrefix) {
                cell = new Cell(prefix);
                into.add(cell);
                count = 0;
            }
            lastPrefix = prefix;
            count++;
            keysScanned++;
            cell.add(key, keys.cursor.record(), nowMillis);
            if (isListed.test(key)) {
                cell.list(key.userKey());
            }
        }
        if (count < Cell.KEYS / 2 && into.size() - firstIndex > 1) {
            into.removeLast();
            into.getLast().add(cell);
        }
    }

    private void install(int slot, List<Cell> made) {
        Cell sum = made.size() == 1 ? made.getFirst() : new Cell(HashSlot.firstToken(slot));
        if (made.size() > 1) {
            made.forEach(sum::add);
        }
        cells[slot] = made.toArray(Cell[]::new);
        sums[slot].addTo(keyTotals, expiringTotals, -1);
        sum.addTo(keyTotals, expiringTotals, 1);
        sums[slot] = sum;
        dueMillis[slot] = sum.endMillis;
        slotsScanned++;
    }
}
