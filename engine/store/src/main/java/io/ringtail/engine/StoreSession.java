package io.ringtail.engine;

import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MergingCursor;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Remains;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.engine.sstable.Lookup;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.TablePrefetch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One thread's way into a store. Made by {@link Store#session}; confined to its thread.
 *
 * <p>It holds the view it reads from one use to the next, so that a turn of an event loop costs one reference and not
 * one for each read: call {@link #release} when the turn ends, or memtables and tables that are no longer in use stay
 * in memory. A write that replaces the store's view is seen at once all the same.
 *
 * <p>It is one file because it is the one interface for reads, writes and scans, which share that view.
 */
public final class StoreSession implements AutoCloseable {
    /**
     * The actor of a clearing, for those who take a floor for a tombstone of its time: above all others, because a
     * floor also hides what was written at the very same time by anybody, and whoever has the floor and whoever has not
     * are to come to the same.
     */
    public static final long FLOOR_ACTOR = -1;

    /** The actor in a refusal of what comes too late to be taken with its version, though nothing hides it. */
    public static final long CLOSED_ACTOR = -2;

    /** In place of a database's number. */
    private static final int ALL_DATABASES = -1;

    /**
     * Entries that are no more, below which the active memtable is not written out early: walking past so many takes
     * some milliseconds.
     */
    private static final int WORN_MIN = 1 << 14;

    /** After a cold read, the keys of so many batches of requests are read ahead. */
    private static final int READ_AHEAD_BATCHES = 16;

    /** A batch of keys is prefetched from the tables if those before it have looked into so many tables. */
    private static final int TABLE_LOOKUPS_MIN = 2;
    /** Each flush writes a copied value again, so only small values are copied. */
    private static final int COMPLETED_BYTES_MAX = 1 << 10;

    private final Memtables memtables;
    private final StoreWrites writes;
    private final Record older = new Record();
    private final Record expiry = new Record();
    private final Record patchBase = new Record();
    private final Record patched = new Record();
    private final Record completed = new Record();
    /** Made at the first use, because scans open many sessions and prefetch in none. */
    private @Nullable Prefetchers prefetchers;

    private @Nullable View held;
    private @Nullable CopiedValue copied;
    private int readsAheadFor;
    private long refusedHlc;
    private long refusedActor;
    /** Since the last {@link #prefetch}. Then the next keys are likely to be written, too. */
    private boolean hasWritten;
    /** Whether the last lookup has found a small record in the active memtable, and had to read older parts too. */
    private boolean wasActiveIncomplete;

    /** Each {@link #prefetch} halves it. A lookup that a filter ends counts too, because it misses the cache. */
    private long tableLookups;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private long touched;

    StoreSession(StoreContext context, StoreWrites writes) {
        this.memtables = context.memtables();
        this.writes = writes;
    }

    /** The store's newest view, held until {@link #release} or until there is a newer one. */
    private View view() {
        View view = held;
        return view != null && view == memtables.view() ? view : hold();
    }

    private View hold() {
        release();
        View view = memtables.retainView();
        held = view;
        return view;
    }

    /**
     * Lets go of the view this session holds. Records read before stay valid: they are copies.
     */
    public void release() {
        View view = held;
        if (view != null) {
            held = null;
            view.close();
        }
    }

    /** Has the memory that reads and writes of these keys will touch brought closer; see {@link Memtable#prefetch}. */
    public void prefetch(Key[] keys, int count, boolean values) {
        if (hasWritten) {
            hasWritten = false;
            touched = writes.prefetchMarks(keys, count);
        }
        View view = view();
        Memtable active = view.active.memtable;
        active.prefetch(keys, count, values, prefetchers().memtable);
        if (tableLookups >= TABLE_LOOKUPS_MIN) {
            prefetchFromTables(view, keys, count, active.keysWithValues(prefetchers().memtable), prefetchers().tables);
        }
        tableLookups = Math.min(tableLookups, Memtable.PREFETCH_MAX) / 2;
    }

    /** The same for new records that are about to be {@linkplain #accept accepted}, which needs no table. */
    public void prefetchToAccept(Key[] keys, int count) {
        touched = writes.prefetchMarks(keys, count);
        view().active.memtable.prefetch(keys, count, true, prefetchers().memtable);
    }

    private record Prefetchers(Memtable.Prefetch memtable, TablePrefetch tables) {}

    private Prefetchers prefetchers() {
        if (prefetchers == null) {
            prefetchers = new Prefetchers(new Memtable.Prefetch(), new TablePrefetch(Memtable.PREFETCH_MAX));
        }
        return prefetchers;
    }

    /** @param settledKeys a bit for each key that needs no table */
    private static void prefetchFromTables(
            View view, Key[] keys, int count, int settledKeys, TablePrefetch tablePrefetch) {
        for (int i = 0; i < count; i++) {
            // Members share their token, so finding their block would cost as much as it saves.
            if ((settledKeys >>> i & 1) != 0 || keys[i].hasSubkey()) {
                continue;
            }
            tablePrefetch.add(keys[i]);
            for (int table = 0; table < view.tableArray.length; table++) {
                if (view.spans(table, keys[i].token()) && !tablePrefetch.addTable(view.tableArray[table])) {
                    break;
                }
            }
        }
        tablePrefetch.run();
    }

    /** Asked once for each batch of requests: whether keys have been cold lately, so that reading ahead pays. */
    public boolean readsAhead() {
        readsAheadFor = Math.max(-1, readsAheadFor - 1);
        return readsAheadFor >= 0;
    }

    /** Has the block read from the disk that a {@link #get} of the key will most likely need. Does not wait. */
    public void readAhead(Key key) {
        View view = view();
        if (view.active.memtable.get(key, older, ValuePart.NONE)) {
            return;
        }
        long filterHash = key.filterHash();
        for (Sstable table : view.tableArray) {
            if (table.mayContain(key, filterHash)) {
                table.readAhead(key);
                return;
            }
        }
    }

    /**
     * Whether all that the store holds for {@code key} is a last-write-wins value of just this version, with no end
     * set, told by the active memtable alone. When that cannot tell, the answer is false, and {@link #get} knows.
     */
    public boolean holds(Key key, long hlc, long actor) {
        View view = view();
        long hidden = view.floors.of(key.database());
        boolean holds = Long.compareUnsigned(hlc, view.olderMaxHlc) > 0
                && (hidden == 0 || Long.compareUnsigned(hlc, hidden) > 0)
                && view.active.memtable.holds(key, hlc, actor);
        if (Witnesses.ARE_ON && holds) {
            LookupWitness.checkHolds(view, key, hlc, actor);
        }
        return holds;
    }

    /**
     * Reads the merge of all that the store holds for {@code key}, but for what has been cleared: value and expiry each
     * by its own version.
     *
     * <p>Looks into the active memtable, the full ones, then the tables by age, and stops as soon as nothing older can
     * change the answer. A hit in the active memtable allocates nothing.
     *
     * @param mayBlock whether to wait for a disk; when false and the answer is not in memory, {@link Lookup#COLD}
     * @return {@link Lookup#FOUND} with the record, which may be a tombstone, or expired, or an expiry alone;
     * {@link Lookup#MISSING}
     *     when there is nothing, or what there is has been cleared
     */
    public Lookup get(Key key, Record into, boolean mayBlock) throws IOException {
        return get(key, into, ValuePart.ALL, mayBlock);
    }

    /** The same of a part of the value, at least: what it costs depends on the part, and not on the value's size. */
    public Lookup get(Key key, Record into, ValuePart part, boolean mayBlock) throws IOException {
        View view = view();
        Lookup lookup = getUncleared(view, key, into, part, mayBlock);
        if (lookup != Lookup.FOUND) {
            return lookup;
        }
        view.floors.apply(key.database(), into);
        Remains.drop(into);
        if (Witnesses.ARE_ON) {
            LookupWitness.checkFound(memtables, view, key, into);
        }
        return into.isEmpty() ? Lookup.MISSING : Lookup.FOUND;
    }

    /**
     * {@link #get} without waiting. If the active memtable has all that older memtables and tables have of the key,
     * its record is marked as complete. Then the next reads need no table.
     */
    public Lookup getAndMark(Key key, Record into, ValuePart part) throws IOException {
        return getAndMark(key, into, part, _ -> false);
    }

    /**
     * The same, and a small value is copied to its expiry in the active memtable, so that this can be marked too.
     *
     * @param isKept is asked before a copy, and has to refuse keys that may be
     *     {@linkplain Store#discardNext discarded}. A discard would miss the copy
     */
    public Lookup getAndMark(Key key, Record into, ValuePart part, Predicate<Key> isKept) throws IOException {
        View view = view();
        wasActiveIncomplete = false;
        Lookup lookup = get(key, into, part, false);
        if (lookup != Lookup.FOUND || !wasActiveIncomplete) {
            return lookup;
        }
        if (into.isCausal()) {
            writes.markComplete(view, key, into, older);
        } else if (mayCopy(into) && isKept.test(key)) {
            // The caller may have asked for only a part of the value.
            if (get(key, completed, false) == Lookup.FOUND && mayCopy(completed)) {
                writes.complete(view, key, completed);
            }
        }
        return lookup;
    }

    /**
     * A tombstone is not copied, because a flush counts on those of later memtables {@linkplain View#deletedAfter being
     * logged}. Only a write replaces a full memtable, so copies must not fill it.
     */
    private boolean mayCopy(Record register) {
        Memtable active = view().active.memtable;
        return register.hasValue()
                && !register.isTombstone()
                && register.wholeValueSize() <= COMPLETED_BYTES_MAX
                && active.usedBytes() + Memtable.SMALL_SIZE_MAX <= active.capacityBytes();
    }

    /** @deprecated the name of {@link #getAndMark} in 0.3.0 */
    @Deprecated
    public Lookup getToChange(Key key, Record into, ValuePart part) throws IOException {
        return getAndMark(key, into, part);
    }

    /** {@link #get} of what may have been cleared since, and waits for the disk. */
    Lookup getUncleared(Key key, Record into, ValuePart part) throws IOException {
        return getUncleared(view(), key, into, part, true);
    }

    private Lookup getUncleared(View view, Key key, Record into, ValuePart part, boolean mayBlock) throws IOException {
        boolean found = view.active.memtable.get(key, into, part);
        if (isSettled(found, into, view.olderMaxHlc)) {
            return Lookup.FOUND;
        }
        wasActiveIncomplete = found && view.olderMaxHlc != 0 && into.size() <= Memtable.SMALL_SIZE_MAX;
        return getOlder(view, key, into, found, part, mayBlock);
    }

    /**
     * Changes the value that is held of a key, in the version that the patch says, without the write lock let go since
     * {@link #get} has found that. What it costs depends on the change,
     * but for values that have to be copied first: those in a table, and those that have no more room to grow.
     *
     * @param mayBlock whether to wait for a disk
     * @return false, and nothing done, when that would be needed
     */
    public boolean patch(Key key, ValuePatch patch, boolean mayBlock) throws IOException {
        return patch(key, patch, mayBlock, Integer.MAX_VALUE);
    }

    /**
     * The same without copying a large value: false as well when that would be needed. {@link #copyAhead} does it while
     * nobody waits, and then the change is to be tried again.
     *
     * @param copiedMax the largest value that may be copied now
     */
    public boolean patch(Key key, ValuePatch patch, boolean mayBlock, int copiedMax) throws IOException {
        Record witnessed = Witnesses.ARE_ON ? LookupWitness.read(memtables, key) : null;
        if (writes.patch(key, patch, copiedMax)) {
            if (witnessed != null) {
                LookupWitness.checkPatched(memtables, key, patch, witnessed);
            }
            return true;
        }
        if (copiedMax < Integer.MAX_VALUE) {
            Lookup versions = get(key, patchBase, ValuePart.NONE, mayBlock);
            boolean isLarge = versions == Lookup.FOUND && patch.sizeAfter(patchBase.wholeValueSize()) > copiedMax;
            if (versions == Lookup.COLD || isLarge) {
                return false;
            }
        }
        Lookup lookup = get(key, patchBase, mayBlock);
        if (lookup == Lookup.COLD) {
            return false;
        }
        if (lookup == Lookup.MISSING || !patch.isOf(patchBase)) {
            throw new IllegalStateException("the value to be changed is not there: " + patch);
        }
        writes.mergeGrowing(key, patch.applyTo(patchBase, patched));
        patched.clear();
        return true;
    }

    /**
     * Whether {@link #patch} would find the value at a key where it can be changed without copying more than {@code
     * copiedMax} bytes. The caller holds the write lock.
     *
     * @param held what {@link #get} has found of it; empty when a value is to be made of nothing
     * @param size how long it is to become
     */
    public boolean canPatch(Key key, Record held, int size, int copiedMax) {
        ValueCopies copies = writes.valueCopies();
        return size <= copiedMax
                || !copies.isUnderWay(key)
                        && (copies.isMade(key, held) || copies.hasRoom(key, held.wholeValueSize(), size));
    }

    /**
     * Copies the value at a key to where it can be changed at no more cost than that of the change. Waits for the disk;
     * not to be called with the write lock held. What is written meanwhile is not lost: if that takes the value's
     * place, the copy is not used.
     *
     * @param size how long the value is to become
     */
    public void copyAhead(Key key, int size) throws IOException {
        writes.valueCopies().make(this, key, size);
    }

    /**
     * The same for a value that is to be made of nothing: the first {@link #patch} of an empty value finds as many zero
     * bytes.
     */
    public void zerosAhead(Key key, int size) throws IOException {
        writes.valueCopies().makeZeros(key, size);
    }

    /**
     * Copies the value at a key for another key, to where {@link #mergeCopied} has it be that one's value at little
     * cost. Waits for the disk; not to be called with the write lock held. {@link #forgetCopied} frees the copy.
     */
    public void copyAhead(Key from, Key to) throws IOException {
        forgetCopied();
        copied = CopiedValue.of(writes.valueCopies(), this, from, to);
    }

    /**
     * Whether there is a copy of just what was read of a key, for another key, in the active memtable. The caller holds
     * the write lock.
     */
    public boolean hasCopied(Key from, Record read, Key to) {
        return copied != null && copied.target == memtables.view().active && copied.isOf(from, read, to);
    }

    /**
     * {@link #merge} of a value that is a copy.
     *
     * @param header the record but for its value
     * @return false, and nothing done, when the other key holds something that has to be merged with it
     */
    public boolean mergeCopied(Key to, Record header) {
        return copied != null && writes.mergeCopied(to, header, copied);
    }

    /** Lets go of a copy that was made ahead. */
    public void forgetCopied() {
        CopiedValue made = copied;
        if (made != null) {
            copied = null;
            made.close();
        }
    }

    private Lookup getOlder(View view, Key key, Record into, boolean foundAlready, ValuePart part, boolean mayBlock)
            throws IOException {
        boolean found = foundAlready;
        for (int i = 0; i < view.full.size(); i++) {
            Memtable memtable = view.full.get(i).memtable;
            if (isSettled(found, into, memtable.maxHlc())) {
                continue;
            }
            if (!found) {
                found = memtable.get(key, into, part);
            } else if (memtable.get(key, older, part)) {
                if (into.isCutShortBy(older)) {
                    return getUncleared(view, key, into, ValuePart.ALL, mayBlock);
                }
                boolean hasAll = older.hasAll();
                into.merge(older).detach().hasAll(hasAll);
            }
            if (found && into.hasAll()) {
                return Lookup.FOUND;
            }
        }
        long token = key.token();
        long filterHash = 0;
        for (int i = 0; i < view.tableArray.length; i++) {
            if (isSettled(found, into, view.maxHlcs[i])) {
                break;
            }
            if (!view.spans(i, token)) {
                continue;
            }
            if (filterHash == 0) {
                filterHash = key.filterHash();
            }
            tableLookups++;
            Lookup lookup = view.tableArray[i].get(key, filterHash, found ? older : into, part, mayBlock);
            if (lookup == Lookup.COLD) {
                readsAheadFor = READ_AHEAD_BATCHES;
                return Lookup.COLD;
            }
            if (lookup == Lookup.FOUND) {
                if (found) {
                    if (into.isCutShortBy(older)) {
                        return getUncleared(view, key, into, ValuePart.ALL, mayBlock);
                    }
                    into.merge(older).detach();
                }
                found = true;
            }
        }
        return found ? Lookup.FOUND : Lookup.MISSING;
    }

    /** Whether something of hybrid time {@code maxHlc} or older cannot change the answer any more. */
    private static boolean isSettled(boolean found, Record into, long maxHlc) {
        return found && (into.hasAll() || into.hidesAllThrough(maxHlc));
    }

    /**
     * Merges a record into the store: into the memtable now, into the log with the next {@link Store#append}. The
     * caller holds the store's write lock and has looked at {@link Store#refusal}.
     */
    public void merge(Key key, Record record) {
        hasWritten = true;
        writes.merge(key, record, false);
    }

    /**
     * {@link #merge} of a record that was made of all that {@link #get} had found of the key, without letting go of the
     * write lock since: what the memtable holds is in it, and is not looked at again.
     */
    public void replace(Key key, Record whole) {
        assert hasAllHeld(key, whole);
        hasWritten = true;
        if (Witnesses.ARE_ON) {
            LookupWitness.checkWhole(memtables, key, whole);
        }
        writes.merge(key, whole, true);
    }

    /**
     * {@link #accept} of a record that another replica has made of just what this store holds of the key. It takes the
     * place of that without a merge.
     */
    public void acceptWhole(Key key, Record whole) {
        if (Witnesses.ARE_ON) {
            LookupWitness.checkWhole(memtables, key, whole);
        }
        writes.acceptWhole(key, whole);
    }

    private boolean hasAllHeld(Key key, Record whole) {
        View view = view();
        if (!view.active.memtable.get(key, older)) {
            return true;
        }
        view.floors.apply(key.database(), older);
        return whole.covers(older);
    }

    /**
     * Merges a record as {@link #merge} does, and tells whether readers will see it.
     *
     * <p>A value or tombstone is accepted when the store holds no value of a greater version, an expiry alone when it
     * holds neither a value nor an expiry of a greater version, and neither when the floor of its database hides it: a
     * floor is a tombstone of its time that hides whoever's version. A record with both parts is accepted as its value
     * is; when that is refused, its expiry is merged nevertheless. A causal record is accepted when nothing that is
     * held supersedes the event that made it; when something does, the rest of it is merged nevertheless. What is
     * hidden, or there already, is not written.
     *
     * <p>A record later than all that is outside of the active memtable, as nearly every new write is, costs one probe
     * of it; others are compared with those full memtables and tables that hold anything as late. Nothing is allocated.
     *
     * <p>The caller holds the store's write lock and has looked at {@link Store#refusal}. A record that was there
     * already may not be durable yet: the caller waits as for one that it wrote.
     *
     * @param mayBlock whether to wait for a disk; when false and the outcome depends on what is not in memory,
     * {@link Acceptance#COLD}
     */
    public Acceptance accept(Key key, Record record, boolean mayBlock) throws IOException {
        if (record.isEmpty()) {
            return Acceptance.ACCEPTED;
        }
        long hlc = record.writtenHlc();
        while (true) {
            // Stays the newest, and held by the store, for as long as the caller has the write lock and the memtable
            // has room.
            View view = memtables.view();
            long floor = view.floors.of(key.database());
            if (floor != 0 && Long.compareUnsigned(hlc, floor) <= 0) {
                return acceptBelow(floor, key, record, mayBlock);
            }
            if (Long.compareUnsigned(hlc, view.olderMaxHlc) <= 0) {
                Acceptance known = acceptAmongOlder(view, key, record, hlc, mayBlock);
                if (known != null) {
                    return known;
                }
            } else if (Witnesses.ARE_ON) {
                LookupWitness.checkNewest(memtables, key, record);
            }
            switch (writes.accept(key, record)) {
                case MERGED, UNCHANGED -> {
                    return Acceptance.ACCEPTED;
                }
                case REFUSED, REFUSED_MERGED -> {
                    return refuse(writes.refuser().refusedHlc(), writes.refuser().refusedActor());
                }
                case NO_ROOM -> {
                    // There is a new memtable, and the one that was active is among the full ones.
                }
            }
        }
    }

    /**
     * Refuses what a floor hides; an expiry that came with it and is later is merged, lest replicas that were told the
     * same come to hold different things.
     */
    private Acceptance acceptBelow(long floor, Key key, Record record, boolean mayBlock) throws IOException {
        if (record.hasValue() && Long.compareUnsigned(record.expiryHlc(), floor) > 0) {
            expiry.setExpiry(record.expiryHlc(), record.expiryActor(), record.expireAtMillis());
            if (accept(key, expiry, mayBlock) == Acceptance.COLD) {
                return Acceptance.COLD;
            }
        }
        return refuse(floor, FLOOR_ACTOR);
    }

    /** The version that hid the record refused last: its hybrid time, unsigned. */
    public long refusedHlc() {
        return refusedHlc;
    }

    /**
     * The version that hid the record refused last: its actor; {@link #FLOOR_ACTOR} when it was the floor of a cleared
     * database.
     */
    public long refusedActor() {
        return refusedActor;
    }

    /** Notes the version that hides a record. Also for a refusal that is not the store's: as if this version hid it. */
    public Acceptance refuse(long hlc, long actor) {
        refusedHlc = hlc;
        refusedActor = actor;
        return Acceptance.REFUSED;
    }

    /** Compares a record with all that may be as late; null when that is up to the active memtable alone. */
    private @Nullable Acceptance acceptAmongOlder(View view, Key key, Record record, long hlc, boolean mayBlock)
            throws IOException {
        boolean covered = false;
        // First what is in memory: it may spare reading.
        if (view.active.memtable.get(key, older)) {
            if (record.isHiddenBy(older)) {
                return null;
            }
            covered = older.covers(record);
        }
        for (int i = 0; i < view.full.size(); i++) {
            Memtable memtable = view.full.get(i).memtable;
            if (Long.compareUnsigned(memtable.maxHlc(), hlc) >= 0 && memtable.get(key, older)) {
                if (record.isHiddenBy(older)) {
                    return refusedBy(older, key, record);
                }
                covered |= older.covers(record);
            }
        }
        long token = key.token();
        long filterHash = key.filterHash();
        for (int i = 0; i < view.tableArray.length && Long.compareUnsigned(view.maxHlcs[i], hlc) >= 0; i++) {
            if (!view.spans(i, token)) {
                continue;
            }
            Lookup lookup = view.tableArray[i].get(key, filterHash, older, mayBlock);
            if (lookup == Lookup.COLD) {
                return Acceptance.COLD;
            }
            if (lookup == Lookup.FOUND) {
                if (record.isHiddenBy(older)) {
                    return refusedBy(older, key, record);
                }
                covered |= older.covers(record);
            }
        }
        return covered ? Acceptance.ACCEPTED : null;
    }

    private Acceptance refusedBy(Record holder, Key key, Record record) {
        refuse(holder.hidingHlc(record), holder.hidingActor(record));
        if (!holder.covers(record)) {
            writes.merge(key, record, false);
        }
        return Acceptance.REFUSED;
    }

    /**
     * Makes void all that a database holds, as {@link Store#clear} does, and has much that was in memory written out,
     * which leaves it out. The caller holds the store's write lock.
     */
    public void clear(int database, long hlc) {
        writes.clear(database, hlc);
        MemtableHandle active = memtables.view().active;
        writeOutIfWorn(memtables, active, active.memtable.entryCount());
    }

    /**
     * The hybrid time up to which a database was cleared, unsigned; 0 when it never was. For a key that is
     * {@link Lookup#MISSING} a tombstone of that time.
     */
    public long floor(int database) {
        return memtables.view().floors.of(database);
    }

    /**
     * A walk over the merged records with tokens in {@code [fromToken, throughToken]}, unsigned, tombstones and expired
     * ones included, cleared ones left out. Blocks on disk. Tables stay as they are at this moment; records that come
     * into the active memtable meanwhile may be met. A read that fails is thrown from {@code next} as an
     * {@link java.io.UncheckedIOException}.
     */
    public RecordCursor scan(long fromToken, long throughToken) {
        return scan(fromToken, throughToken, null, ALL_DATABASES, 0, ValuePart.ALL);
    }

    /**
     * {@link #scan} of versions: large values are not read. A record may have its value or
     * {@linkplain Record#isPart only a part}.
     */
    public RecordCursor scanVersions(long fromToken, long throughToken) {
        return scan(fromToken, throughToken, null, ALL_DATABASES, 0, ValuePart.NONE);
    }

    /**
     * The same of what follows an internal key, which need not be there: costs no more for one in the middle of ten
     * million members of a collection, which have one token, than for another.
     *
     * @param behind not to be changed before the cursor is closed; empty, or of an earlier token, for all from
     * {@code fromToken} on
     */
    public RecordCursor scanBehind(byte[] behind, long fromToken, long throughToken) {
        return scanBehind(behind, fromToken, throughToken, ALL_DATABASES, 0, ValuePart.ALL);
    }

    /** {@link #scanBehind} of versions, as {@link #scanVersions} has them. */
    public RecordCursor scanVersionsBehind(byte[] behind, long fromToken, long throughToken) {
        return scanBehind(behind, fromToken, throughToken, ALL_DATABASES, 0, ValuePart.NONE);
    }

    /**
     * {@link #scanVersionsBehind} for those who want one database only and may not walk for ever. Memtables and tables
     * that hold nothing later than the database's floor are left out as a whole. What the floor hides in others is met
     * as an empty record, which the caller counts and passes over; records of other databases may be met or not.
     *
     * @param voidThrough unsigned: what is not later is of no use to the caller; 0 for none
     */
    public StoreCursor scanDatabase(int database, byte[] behind, long fromToken, long throughToken, long voidThrough) {
        return scanBehind(behind, fromToken, throughToken, database, voidThrough, ValuePart.NONE);
    }

    private StoreCursor scanBehind(
            byte[] behind, long fromToken, long throughToken, int database, long voidThrough, ValuePart part) {
        return behind.length == 0 || Long.compareUnsigned(Key.token(behind, 0), fromToken) < 0
                ? scan(fromToken, throughToken, null, database, voidThrough, part)
                : scan(Key.token(behind, 0), throughToken, new Key().setEncoded(behind, 0, behind.length), database, voidThrough, part);
    }

    private StoreCursor scan(
            long fromToken, long throughToken, @Nullable Key behind, int database, long voidThrough, ValuePart part) {
        View view = memtables.retainView();
        long floor = database == ALL_DATABASES ? 0 : View.greater(view.floors.of(database), voidThrough);
        List<RecordCursor> sources = new ArrayList<>();
        try {
            for (MemtableHandle handle : view.memtables) {
                if (holdsLater(handle.memtable.maxHlc(), floor)) {
                    sources.add(behind == null
                            ? handle.memtable.cursor(fromToken, throughToken, part)
                            : handle.memtable.cursorBehind(behind, throughToken, part));
                }
            }
            for (int i = 0; i < view.tableArray.length; i++) {
                if (holdsLater(view.maxHlcs[i], floor)
                        && (database == ALL_DATABASES || view.tableArray[i].properties().hasDatabase(database))
                        && Long.compareUnsigned(view.maxTokens[i], fromToken) >= 0
                        && Long.compareUnsigned(view.minTokens[i], throughToken) <= 0) {
                    sources.add(behind == null
                            ? view.tableArray[i].cursor(fromToken, throughToken, part)
                            : view.tableArray[i].cursorBehind(behind, throughToken, part));
                }
            }
            return new ViewCursor(memtables, view, new MergingCursor(sources), database != ALL_DATABASES);
        } catch (RuntimeException e) {
            sources.forEach(RecordCursor::close);
            view.close();
            throw e;
        }
    }

    private static boolean holdsLater(long maxHlc, long floor) {
        return floor == 0 || Long.compareUnsigned(maxHlc, floor) > 0;
    }

    @Override
    public void close() {
        forgetCopied();
        release();
    }

    /** Holds a view for as long as a scan reads it, and passes over what has been cleared, or has it be empty. */
    private static final class ViewCursor implements StoreCursor {
        private final Memtables memtables;
        private final View view;
        private final RecordCursor merged;
        private final boolean meetsCleared;
        private int metInVain;
        private boolean closed;

        ViewCursor(Memtables memtables, View view, RecordCursor merged, boolean meetsCleared) {
            this.memtables = memtables;
            this.view = view;
            this.merged = merged;
            this.meetsCleared = meetsCleared;
        }

        @Override
        public boolean next() {
            while (merged.next()) {
                view.floors.apply(merged.key().database(), merged.record());
                Remains.drop(merged.record());
                if (meetsCleared || !merged.record().isEmpty()) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public Key key() {
            return merged.key();
        }

        @Override
        public Record record() {
            return merged.record();
        }

        @Override
        public void readWhole() {
            merged.readWhole();
            view.floors.apply(merged.key().database(), merged.record());
            Remains.drop(merged.record());
        }

        @Override
        public void metInVain() {
            // Later than all that is elsewhere: so it is in the active memtable.
            if (Long.compareUnsigned(merged.record().maxHlc(), view.olderMaxHlc) > 0) {
                metInVain++;
            }
        }

        @Override
        public void close() {
            if (!closed) {
                closed = true;
                merged.close();
                if (metInVain > 0) {
                    writeOutIfWorn(memtables, view.active, view.metInVain.addAndGet(metInVain));
                }
                view.close();
            }
        }
    }

    /**
     * What is written out is rid of most that is no more. It is written out once walks have spent as much on that as
     * writing costs.
     */
    private static void writeOutIfWorn(Memtables memtables, MemtableHandle active, int metInVain) {
        if (metInVain >= Math.max(WORN_MIN, active.memtable.entryCount())) {
            memtables.rotateIfActive(active);
        }
    }
}
