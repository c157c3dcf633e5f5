package io.ringtail.cluster.replica;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.Stamps;
import io.ringtail.engine.Acceptance;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Remains;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.WriteKind;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One loop's way to what this node itself holds, with the answers a coordinator needs: whether a write took effect
 * here, and what version is here, of deleted, expired and cleared keys too. What a cleared database held reads as
 * deleted at the time of the clearing.
 *
 * <p>Confined to its loop.
 */
public final class ReplicaData implements AutoCloseable {
    /** Keys that {@link #prefetch} takes. */
    public static final int PREFETCH_MAX = Memtable.PREFETCH_MAX;
    /** The largest value, in bytes, that a loop copies to change a part of it. */
    public static final int COPIED_AT_ONCE_MAX = 256 << 10;
    /** The actor of a clearing's implicit tombstones. */
    public static final long FLOOR_ACTOR = StoreSession.FLOOR_ACTOR;

    /** Far less than {@code peer-timeout}: a node that is slow must not be taken for one that is lost. */
    private static final long THROTTLE_MILLIS_MAX = 50;

    private final Store store;
    private final SettledTimes times;
    private final UnappliedKeys unapplied;
    private final Stamps stamps;
    private final SlotCounts counts;
    private final StoreSession session;
    private final Set<Flaw> flaws;
    private final Record held = new Record();
    private final Key digested = new Key();
    /** A slot that is in sync is this node's own, so its keys are not being discarded. */
    private final Predicate<Key> isInSync = this::isInSync;

    public ReplicaData(
            Store store, SettledTimes times, UnappliedKeys unapplied, Stamps stamps, SlotCounts counts, Set<Flaw> flaws) {
        this.stamps = stamps;
        this.counts = counts;
        this.unapplied = unapplied;
        this.store = store;
        this.times = times;
        this.session = store.session();
        this.flaws = flaws;
    }

    /** Why writes are refused now; null when they are taken. */
    public @Nullable String refusal() {
        return store.refusal();
    }

    /** How long the answer to a write should wait, so that its sender slows down while flushes or syncs are behind. */
    public long throttleMillis() {
        return Math.min(THROTTLE_MILLIS_MAX, store.throttleNanos() / 1_000_000);
    }

    /** Whether answers to reads wait for the log's sync as answers to writes do. */
    public boolean readsAwaitSync() {
        return store.syncPolicy() == SyncPolicy.ALWAYS;
    }

    /** Why one write is refused now; null when it is taken. */
    public @Nullable String refusal(WriteKind kind, long bytes) {
        return store.refusal(kind, bytes);
    }

    /** No later tombstone can have been forgotten anywhere. */
    public long closedThrough() {
        return times.closed();
    }

    /**
     * {@linkplain Remains#bury Buries} a record if it is empty, or if some replica may have forgotten it. All replicas
     * have had every write up to the horizon, so no live write is that old and unknown to a reader. For any thread.
     */
    public boolean maybeBury(Record state) {
        long horizon = times.horizon();
        boolean isDead = horizon != 0
                && Long.compareUnsigned(state.maxHlc(), horizon) <= 0
                && !isLive(state, HybridLogicalClock.millis(horizon) - times.expiryDriftMillis())
                && !flaws.contains(Flaw.LIFE_WITHOUT_FLOOR);
        if (isDead) {
            Remains.bury(state, horizon);
        }
        return isDead;
    }

    /** Leaves the record showing the time that its command has asked about. */
    private static boolean isLive(Record record, long millis) {
        return (record.hasEnds() ? new Record().merge(record) : record).isLive(millis);
    }

    public UnappliedKeys unapplied() {
        return unapplied;
    }

    /**
     * Merges a record of an entry that has just been committed. The caller holds the lock. Nothing that supersedes the
     * record can have been forgotten yet, so the disk need not be asked.
     */
    public void apply(Key key, Record record) {
        if (accept(key, record, false) == Acceptance.COLD && !times.isWhole(key, record)) {
            session.merge(key, record);
        }
    }

    /** The same for a record that the leader has made of just what this node holds. */
    public void applyWhole(Key key, Record whole) {
        if (MemberKeys.isOfElement(key)) {
            // The leader reads an element's settled tombstone as missing, and a set's member gets no floor. In this
            // memtable the tombstone may still hide an older record in a table, so it must not be replaced.
            apply(key, whole);
        } else {
            session.acceptWhole(key, whole);
        }
    }

    /** The same for a patch. Returns false if the value is not in memory in the version that the patch changes. */
    public boolean applyPatch(Key key, ValuePatch patch) {
        if (copiesFirst(key, patch.baseHlc(), patch.baseActor(), patch.start(), patch.size())) {
            return false;
        }
        Acceptance acceptance = patch(key, patch);
        return acceptance == Acceptance.ACCEPTED || acceptance == Acceptance.REFUSED;
    }

    public Stamps stamps() {
        return stamps;
    }

    /** Whether another thread may have changed records of a token, and not yet their stamp. */
    public boolean isBeingWritten(long token) {
        return store.writeLock().isHeldByOther(Stripes.ofToken(token));
    }

    /** Whether this node has accepted no change of a token's key that a replica in sync at a stamp lacks. */
    boolean confirms(long token, SlotStamp slot, long base, int count) {
        if (unapplied.mayHave(token)) {
            return false;
        }
        if (isBeingWritten(token)) {
            lock(Stripes.ofToken(token));
            unlock();
        }
        return slot.confirms(base, count);
    }

    public boolean isStriped() {
        return store.writeLock().isStriped();
    }

    /** Begins a stretch of {@link #accept}s, of keys in some stripes. */
    public void lock(long stripes) {
        store.writeLock().lock(stripes);
    }

    public void unlock() {
        store.writeLock().unlock();
    }

    /**
     * Merges a record unless what is held hides it. The caller holds the lock.
     *
     * @param isNew whether a client writes it just now; if not, another replica or a hint has had it
     */
    public Acceptance accept(Key key, Record record, boolean isNew) {
        try {
            return accept(session, key, flaws.contains(Flaw.MERGE_BY_ARRIVAL) ? newest(key, record) : record, isNew, false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Changes a part of a value. The caller holds the lock.
     *
     * @return {@link Acceptance#COLD} when the whole record is needed: the value is not held in the version that is
     * changed, or not in memory
     */
    public Acceptance patch(Key key, ValuePatch patch) {
        try {
            return patchHeld(key, patch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The result must be what a write of the whole value would have left. So the replica must hold exactly the version
     * that the change is based on, and nothing later than the change, such as an expiry that another node has set.
     * Otherwise it asks for the whole record.
     */
    private Acceptance patchHeld(Key key, ValuePatch patch) throws IOException {
        long closed = times.closed();
        if (closed != 0 && Long.compareUnsigned(patch.hlc(), closed) <= 0) {
            // Only the whole record says whether it is of a committed entry, which must not be refused.
            return Acceptance.COLD;
        }
        if (session.get(key, held, ValuePart.NONE, false) != Lookup.FOUND || held.isCausal() || !held.hasValue()) {
            return Acceptance.COLD;
        }
        int order = Record.compareVersion(patch.hlc(), patch.actor(), held.hlc(), held.actor());
        if (order < 0) {
            return session.refuse(held.hlc(), held.actor());
        }
        if (order == 0) {
            // It has come twice.
            return Acceptance.ACCEPTED;
        }
        // A value grows by no more than the bytes that were sent for it.
        boolean fits = patch.isOf(held)
                && Long.compareUnsigned(held.maxHlc(), patch.hlc()) < 0
                && patch.start() <= held.wholeValueSize();
        return fits && session.patch(key, patch, false) ? Acceptance.ACCEPTED : Acceptance.COLD;
    }

    /**
     * Whether {@link #patch} would copy a large value first, which takes too long for a loop: {@link #copyWaiting} does
     * it elsewhere. False as well for a change that does not fit what is held.
     *
     * @param start where in the value the bytes go
     */
    public boolean copiesFirst(Key key, long baseHlc, long baseActor, int start, int size) {
        if (!read(key, held, ValuePart.NONE)
                || held.isCausal()
                || !held.hasValue()
                || held.hlc() != baseHlc
                || held.actor() != baseActor
                || start > held.wholeValueSize()) {
            return false;
        }
        int after = Math.max(held.wholeValueSize(), start + size);
        if (after <= COPIED_AT_ONCE_MAX) {
            return false;
        }
        lock(Stripes.of(key));
        try {
            return !session.canPatch(key, held, after, COPIED_AT_ONCE_MAX);
        } finally {
            unlock();
        }
    }

    /**
     * Copies a value to where {@link #patch} changes it at once; for any thread that may wait. When that fails there is
     * no copy, and the change meets the cause itself.
     *
     * @param size how long the value is to become, unless it is longer already
     */
    public void copyWaiting(Key key, int size) {
        try (StoreSession waiting = store.session()) {
            waiting.copyAhead(key, size);
        } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
            return;
        }
    }

    private Acceptance accept(StoreSession in, Key key, Record record, boolean isNew, boolean mayBlock) throws IOException {
        return isNew ? times.acceptNew(in, key, record, mayBlock) : times.acceptCopy(in, key, record, mayBlock);
    }

    /**
     * Makes void all that a database holds, up to and including a hybrid time, and has much that was in memory written
     * out. The caller holds the lock.
     */
    public void clear(int database, long hlc) {
        session.clear(database, hlc);
    }

    /** After {@link Acceptance#REFUSED}: the hybrid time of what hides the record. */
    public long refusedHlc() {
        return session.refusedHlc();
    }

    /** After {@link Acceptance#REFUSED}: the actor of what hides the record. */
    public long refusedActor() {
        return session.refusedActor();
    }

    /** The flaw that the last to arrive wins. */
    private Record newest(Key key, Record record) throws IOException {
        if (session.get(key, held, true) != Lookup.FOUND || !record.hasValue()
                || Record.compareVersion(record.hlc(), record.actor(), held.hlc(), held.actor()) >= 0) {
            return record;
        }
        long hlc = held.maxHlc() + 1;
        return record.isTombstone()
                ? held.setTombstone(hlc, record.actor())
                : held.setValue(hlc, record.actor(), record.expireAtMillis(), record.valueArray(), record.valueOffset(),
                        record.valueSize());
    }

    /**
     * Reads what is held for {@code key}: a value, a tombstone, something expired; empty when there has never been
     * anything.
     *
     * @return false when it cannot be told without waiting for the disk
     */
    public boolean read(Key key, Record into) {
        return read(key, into, ValuePart.ALL);
    }

    /** The same of a part of the value, at least. */
    public boolean read(Key key, Record into, ValuePart part) {
        return read(key, into, part, true);
    }

    /** The same for a record that is neither merged nor compared with those of others, as in a slot that is in sync. */
    public boolean readInSync(Key key, Record into, ValuePart part) {
        return read(key, into, part, false);
    }

    private boolean read(Key key, Record into, ValuePart part, boolean meetsOthers) {
        try {
            if (MemberKeys.isDigest(key)) {
                return readDigest(key, into);
            }
            Lookup lookup = session.getAndMark(key, into, part, isInSync);
            // To make a causal record hide what was cleared, all its elements would have to be decoded.
            boolean isAsHeld = !meetsOthers && lookup == Lookup.FOUND && into.isCausal();
            return (isAsHeld && !times.isForgotten(key, into)) || read(lookup, session, key, into);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isInSync(Key key) {
        return stamps.layout().of(key) instanceof SlotStamp stamp && stamp.readableCount() != SlotStamp.NOT_IN_SYNC;
    }

    /** {@link #read} of the versions: of the value {@code into} may have no more than the beginning. */
    public boolean readVersions(Key key, Record into) {
        return read(key, into, ValuePart.NONE);
    }

    /**
     * Whether a value of just this version, with no end set, is all that is held for {@code key}; false as well when
     * that is not to be told at a glance.
     */
    public boolean holds(Key key, long hlc, long actor) {
        return session.holds(key, hlc, actor);
    }

    /**
     * Brings what {@link #read} and {@link #accept} will look at for these keys, at most {@value #PREFETCH_MAX}, closer
     * to the processor.
     *
     * @param values whether values will be looked at, and not only versions
     */
    public void prefetch(Key[] keys, int count, boolean values) {
        if (count > 1) {
            session.prefetch(keys, count, values);
        }
    }

    /** The same for records that are about to be written, and not to be read. */
    public void prefetchToAccept(Key[] keys, int count) {
        if (count > 1) {
            session.prefetchToAccept(keys, count);
        }
    }

    /** {@link #read} of a part of the value, at least, for any thread that may wait, with a session of its own. */
    public void readWaiting(Key key, Record into, ValuePart part) throws IOException {
        try (StoreSession waiting = store.session()) {
            boolean ignored = read(waiting.get(key, into, part, true), waiting, key, into);
            into.detach();
        }
    }

    /** The same into a record of its own; null when the disk has failed, or there is no memory for the value. */
    public @Nullable Record tryReadWaiting(Key key, ValuePart part) {
        try {
            Record found = new Record();
            readWaiting(key, found, part);
            return found;
        } catch (IOException | UncheckedIOException | OutOfMemoryError e) {
            return null;
        }
    }

    /** Appends a page of what is held in a stretch of the ring; for any thread that may wait. */
    public void page(ReplicaScan.Request request, MessageWriter out) {
        if (request.entriesMax() > 0) {
            ReplicaScan.page(store, times, request, out);
        } else {
            int endSlot = HashSlot.ofToken(request.throughToken()) + 1;
            counts.write(request.database(), HashSlot.ofToken(request.fromToken()), endSlot, out);
        }
    }

    /** What became of a write that was settled by waiting; {@link Acceptance#COLD} says that the disk failed. */
    public record Settled(Acceptance acceptance, long refusedHlc, long refusedActor) {}

    /**
     * {@link #accept} for any thread that may wait, without the lock held. Reads first, without the lock that everybody
     * else needs. The loop whose turn it is has yet to end it, so that the log takes what was written.
     *
     * @param mayTake asked under the lock, after all waiting: whether the epoch is still that of the write
     * @return null when it is not, and nothing was done
     */
    public @Nullable Settled acceptWaiting(Key key, Record record, boolean isNew, BooleanSupplier mayTake) {
        try (StoreSession waiting = store.session()) {
            Lookup warmed = waiting.get(key, new Record(), true);
            lock(Stripes.of(key));
            try {
                if (!mayTake.getAsBoolean()) {
                    return null;
                }
                Acceptance acceptance = accept(waiting, key, record, isNew, warmed != Lookup.COLD);
                return new Settled(acceptance, waiting.refusedHlc(), waiting.refusedActor());
            } finally {
                unlock();
            }
        } catch (IOException e) {
            return new Settled(Acceptance.COLD, 0, 0);
        }
    }

    /**
     * The digest of a collection's elements reads as the actor of a tombstone, so that it is confirmed as any version.
     */
    private boolean readDigest(Key key, Record into) throws IOException {
        Key collection = digested.setEncoded(key.bytes(), 0, key.subkeyOffset());
        if (session.get(collection, into, false) != Lookup.FOUND || !into.isLive(0) || !into.hasElementsOutside()) {
            return false;
        }
        OptionalLong digest = store.residents().digestOf(collection, into, 0);
        into.setTombstone(1, digest.orElse(0));
        return digest.isPresent();
    }

    private boolean read(Lookup lookup, StoreSession session, Key key, Record into) {
        if (lookup == Lookup.COLD) {
            return false;
        }
        // What is forgotten reads as if compaction had dropped it already, here as elsewhere.
        if (lookup == Lookup.MISSING || times.isForgotten(key, into)) {
            long floor = session.floor(key.database());
            if (floor == 0) {
                into.clear();
            } else {
                into.setTombstone(floor, FLOOR_ACTOR);
            }
            return true;
        }
        long floor = into.hasValue() && !into.isCausal() ? 0 : session.floor(key.database());
        if (floor != 0 && into.isCausal()) {
            // Siblings hide nothing of what was cleared, where others still have it.
            into.hideAllThrough(floor, FLOOR_ACTOR);
        } else if (floor != 0) {
            // When something ends is all that is here of it; what it was, was cleared.
            Record cleared = new Record().setTombstone(floor, FLOOR_ACTOR);
            if (Long.compareUnsigned(into.expiryHlc(), floor) <= 0) {
                into.clear();
            }
            into.merge(cleared);
        }
        return true;
    }

    /** Lets go, at the end of a turn, of what reads have held. */
    public void release() {
        session.release();
    }

    @Override
    public void close() {
        session.close();
    }
}
