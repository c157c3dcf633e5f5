package io.ringtail.cluster.scan;

import io.ringtail.cluster.clock.WallClock;
import io.ringtail.engine.PlainReads;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Witnesses;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of each database by scanning them.
 *
 * <p>A write does not read the old value, so nobody can keep a count. A scan passes some million keys a second. Its
 * results are kept in {@link SlotCells}, so the next count scans only the neighbors of the keys that were written.
 *
 * <p>One per coordinator. Safe for concurrent use, by threads that may block.
 */
public final class KeyspaceCensus {
    /** A count is given out again, though there were writes, for this many times as long as it took to make. */
    private static final int STALE_FACTOR = 20;

    /** Slots that are looked at for a key before all that have changed are scanned. */
    private static final int SLOTS_TRIED = 16;

    /** Keys that are scanned in one hold of the lock, and for one answer to another node. */
    private static final int KEYS_AT_ONCE = 1 << 17;

    /**
     * What all slots come to. Immutable (the arrays are not to be written to).
     *
     * @param keys live keys, by database
     * @param expiring those of them that end at some time
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Census(long[] keys, long[] expiring, long takenNanos, long tookNanos) {}

    @FunctionalInterface
    public interface SlotTaker {
        /** @param digest equal where the same keys are live */
        void slot(long keys, long digest);
    }

    private final Store store;
    private final WallClock clock;

    /**
     * Guards the cells. It is fair, so that a long count lets the others in. The write lock is never taken under it.
     */
    private final ReentrantLock lock = new ReentrantLock(true);

    /** Null before the first count: until then writes note nothing for it. */
    private volatile @Nullable SlotCells cells;

    private volatile @Nullable Census last;

    /** Guarded by the lock. After the clock was set back, a scan meets keys that the cells have seen expire. */
    private long latestMillis;

    public KeyspaceCensus(Store store, WallClock clock) {
        this.clock = clock;
        this.store = store;
    }

    /**
     * The counts.
     *
     * @param exact whether they must be those of this moment; otherwise they may be older, in proportion to what
     *     counting costs
     */
    public Census take(boolean exact) {
        long startNanos = System.nanoTime();
        Census known = last;
        if (!exact && known != null && startNanos - known.takenNanos < STALE_FACTOR * known.tookNanos) {
            return known;
        }
        long[] keys = new long[Key.MAX_DATABASES];
        long[] expiring = new long[Key.MAX_DATABASES];
        for (int slot = 0; slot < HashSlot.COUNT; ) {
            slot = refreshSome(slot, HashSlot.COUNT, (all, _) -> {
                all.copyTotals(keys, expiring);
                if (Witnesses.ARE_ON) {
                    ScanWitness.checkKeyTotals(all, keys, expiring);
                }
            });
        }
        long endNanos = System.nanoTime();
        Census taken = new Census(keys, expiring, endNanos, endNanos - startNanos);
        last = taken;
        return taken;
    }

    /** The live keys of a database in the slots {@code [firstSlot, endSlot)}. */
    public long count(int database, int firstSlot, int endSlot) {
        if (endSlot - firstSlot == HashSlot.COUNT) {
            // INFO shows this count from now on.
            return take(true).keys[database];
        }
        long[] keys = {0};
        for (int slot = firstSlot; slot < endSlot; ) {
            slot = countSome(slot, endSlot, sum -> keys[0] += sum.keys(database));
        }
        return keys[0];
    }

    /** Tells of the slots {@code [firstSlot, endSlot)}, or of the first ones if it has much to scan. */
    public void countEach(int database, int firstSlot, int endSlot, SlotTaker taker) {
        int ignored = countSome(firstSlot, endSlot, sum -> taker.slot(sum.keys(database), sum.digest(database)));
    }

    /** Tells of one slot after the other, at least of the first. Returns the slot that comes next. */
    private int countSome(int firstSlot, int endSlot, Consumer<Cell> taker) {
        return refreshSome(firstSlot, endSlot, (all, reached) -> {
            for (int slot = firstSlot; slot < reached; slot++) {
                taker.accept(all.sumOf(slot));
            }
        });
    }

    /**
     * Refreshes one slot after the other, at least the first. Returns the slot that comes next.
     *
     * @param reader gets the cells and that slot, under the lock
     */
    private int refreshSome(int firstSlot, int endSlot, ObjIntConsumer<SlotCells> reader) {
        if (cells == null) {
            store.changes().keepTokens();
        }
        lock.lock();
        try (StoreSession session = store.session()) {
            SlotCells all = cells == null ? new SlotCells(store.changes(), _ -> false) : cells;
            cells = all;
            long nowMillis = clock.millis();
            latestMillis = Math.max(latestMillis, nowMillis);
            PlainReads plain = Witnesses.ARE_ON && nowMillis == latestMillis ? new PlainReads(store) : null;
            int reached = all.refresh(firstSlot, endSlot, KEYS_AT_ONCE, nowMillis, scan(session, nowMillis));
            if (plain != null && reached > firstSlot) {
                ScanWitness.checkKeyCounts(plain, all, firstSlot, reached, scan(session, nowMillis));
            }
            reader.accept(all, reached);
            return reached;
        } finally {
            lock.unlock();
        }
    }

    /** How many keys have been scanned for counts so far, each as often as it was. */
    public long keysScanned() {
        return ask(SlotCells::keysScanned);
    }

    private long ask(ToLongFunction<SlotCells> question) {
        lock.lock();
        try {
            SlotCells all = cells;
            return all == null ? 0 : question.applyAsLong(all);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Finds a live key of a database; null if there is none. Looks first in slots that had keys at the last count, so
     * it does not pass millions of deleted keys.
     */
    public @Nullable Key someKey(int database) {
        Key found = tryFilledSlots(database, SLOTS_TRIED);
        return found != null || count(database, 0, HashSlot.COUNT) == 0
                ? found
                : tryFilledSlots(database, HashSlot.COUNT);
    }

    /** Scans slots that are known to have keys of a database, from a random one on, until a key is met. */
    private @Nullable Key tryFilledSlots(int database, int most) {
        int first = ThreadLocalRandom.current().nextInt(HashSlot.COUNT);
        Key chosen = null;
        for (int i = 0, tried = 0; i < HashSlot.COUNT && tried < most && chosen == null; i++) {
            int slot = (first + i) % HashSlot.COUNT;
            if (ask(all -> all.sumOf(slot).keys(database)) > 0) {
                tried++;
                chosen = chooseIn(slot, database);
            }
        }
        return chosen;
    }

    private @Nullable Key chooseIn(int slot, int database) {
        Key chosen = null;
        int candidates = 0;
        try (StoreSession session = store.session();
                RecordCursor cursor =
                        scan(session, clock.millis()).keys(HashSlot.firstToken(slot), HashSlot.lastToken(slot))) {
            while (cursor.next()) {
                Key key = cursor.key();
                if (key.database() == database && ThreadLocalRandom.current().nextInt(++candidates) == 0) {
                    chosen = new Key().setEncoded(key.bytes(), 0, key.size());
                }
            }
        }
        return chosen;
    }

    private static SlotCells.Scan scan(StoreSession session, long nowMillis) {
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
}
