package io.ringtail.cluster.scan;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of each database by scanning them.
 *
 * <p>A write does not read the old value, so nobody can keep a count. A scan passes some million keys a second. The
 * count of each hash slot is kept until the slot changes.
 *
 * <p>One per coordinator. Safe for concurrent use, by threads that may block.
 */
public final class KeyspaceCensus {
    /** A count is given out again, though there were writes, for this many times as long as it took to make. */
    private static final int STALE_FACTOR = 20;

    /** Slots that are looked at for a key before all that have changed are scanned. */
    private static final int SLOTS_TRIED = 16;

    private static final int[] NONE = {};

    /**
     * What all slots come to. Immutable (the arrays are not to be written to).
     *
     * @param keys live keys, by database
     * @param expiring those of them that end at some time
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Census(long[] keys, long[] expiring, long takenNanos, long tookNanos) {}

    private final Store store;
    private final WallClock clock;
    /** Of each slot, and each database that has keys in it: the database, its keys, and those of them that end. */
    private final SlotResults<int[]> slots;

    private volatile @Nullable Census last;

    public KeyspaceCensus(Store store, WallClock clock) {
        this.clock = clock;
        this.store = store;
        this.slots = new SlotResults<>(store.changes());
    }

    /**
     * The counts.
     *
     * @param exact whether they must be those of this moment; otherwise they may be older, in proportion to what
     *     counting costs
     */
    public Census take(boolean exact) {
        long nowMillis = clock.millis();
        long startNanos = System.nanoTime();
        Census known = last;
        if (!exact && known != null && startNanos - known.takenNanos < STALE_FACTOR * known.tookNanos) {
            return known;
        }
        try (StoreSession session = store.session()) {
            int ignored = slots.refresh(nowMillis, scan(session, nowMillis), new Counting());
        }
        long[] keys = new long[Key.MAX_DATABASES];
        long[] expiring = new long[Key.MAX_DATABASES];
        for (int slot = 0; slot < HashSlot.COUNT; slot++) {
            int[] counts = countsOf(slot);
            for (int i = 0; i < counts.length; i += 3) {
                keys[counts[i]] += counts[i + 1];
                expiring[counts[i]] += counts[i + 2];
            }
        }
        long endNanos = System.nanoTime();
        Census taken = new Census(keys, expiring, endNanos, endNanos - startNanos);
        last = taken;
        return taken;
    }

    /** See {@link SlotResults#slotsScanned}. */
    public long slotsScanned() {
        return slots.slotsScanned();
    }

    private int[] countsOf(int slot) {
        int[] counts = slots.of(slot);
        return counts == null ? NONE : counts;
    }

    /**
     * Finds a live key of a database; null if there is none. Looks first in slots that had keys at the last count, so
     * it does not pass millions of deleted keys.
     */
    public @Nullable Key someKey(int database) {
        long nowMillis = clock.millis();
        try (StoreSession session = store.session()) {
            SlotResults.Scan scan = scan(session, nowMillis);
            Key found = tryFilledSlots(database, nowMillis, scan, SLOTS_TRIED);
            if (found == null) {
                int ignored = slots.refresh(nowMillis, scan, new Counting());
                found = tryFilledSlots(database, nowMillis, scan, HashSlot.COUNT);
            }
            return found;
        }
    }

    /** Scans slots that are known to have keys of a database, from a random one on, until a key is met. */
    private @Nullable Key tryFilledSlots(int database, long nowMillis, SlotResults.Scan scan, int most) {
        int first = ThreadLocalRandom.current().nextInt(HashSlot.COUNT);
        int tried = 0;
        for (int i = 0; i < HashSlot.COUNT && tried < most; i++) {
            int slot = (first + i) % HashSlot.COUNT;
            if (hasKeys(slot, database)) {
                tried++;
                Counting counting = new Counting();
                counting.chooseOf(database);
                slots.scan(slot, slot + 1, nowMillis, scan, counting);
                if (counting.chosen != null) {
                    return counting.chosen;
                }
            }
        }
        return null;
    }

    private boolean hasKeys(int slot, int database) {
        int[] counts = countsOf(slot);
        for (int i = 0; i < counts.length; i += 3) {
            if (counts[i] == database) {
                return true;
            }
        }
        return false;
    }

    private static SlotResults.Scan scan(StoreSession session, long nowMillis) {
        return (from, through) -> new LiveKeyCursor(
                behind -> session.scanVersionsBehind(behind, from, through),
                LiveKeyCursor.ALL_DATABASES,
                nowMillis,
                (key, header) -> hasMember(session, key, header, nowMillis));
    }

    private static boolean hasMember(StoreSession session, Key key, Record header, long nowMillis) {
        byte[] behind = MemberKeys.before(key, header.causal().type(), 0);
        try (MemberCursor members = new MemberCursor(
                session.scanVersionsBehind(behind, key.token(), key.token()), key, header, 0, nowMillis)) {
            return members.next();
        }
    }

    /** Counts the keys of a slot, and chooses one of a database at random if it is asked to. */
    private static final class Counting implements SlotResults.Gatherer<int[]> {
        private int[] counts = NONE;
        private int size;
        private int databaseOfChosen = -1;
        private int candidates;
        private @Nullable Key chosen;

        void chooseOf(int database) {
            databaseOfChosen = database;
        }

        @Override
        public void take(RecordCursor at) {
            Key key = at.key();
            int database = key.database();
            int i = 0;
            while (i < size && counts[i] != database) {
                i += 3;
            }
            if (i == size) {
                counts = Arrays.copyOf(counts, size + 3);
                counts[i] = database;
                size += 3;
            }
            counts[i + 1]++;
            counts[i + 2] += at.record().expireAtMillis() != 0 ? 1 : 0;
            if (database == databaseOfChosen && ThreadLocalRandom.current().nextInt(++candidates) == 0) {
                chosen = new Key().setEncoded(key.bytes(), 0, key.size());
            }
        }

        @Override
        public int[] result() {
            int[] counted = counts;
            counts = NONE;
            size = 0;
            return counted;
        }
    }
}
