package io.ringtail.cluster.view;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.scan.KeyFilter;
import io.ringtail.cluster.scan.KeyspaceCensus;
import io.ringtail.cluster.scan.PausingCursor;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The data as a command sees and changes them, on one node or many. A handler reads, changes and reads again in any
 * order. Its changes get their versions here and are staged, so that a handler which fails or is
 * {@linkplain Restart restarted} leaves nothing behind.
 *
 * <p>Each thread that runs commands has one. Confined to that thread.
 */
public final class DataView {
    /** The largest value, in bytes, that is copied or filled with zeros to be changed while others wait. */
    public static final int COPIED_AT_ONCE_MAX = ReplicaData.COPIED_AT_ONCE_MAX;
    /** The array of a larger value must not change between {@link #write} and the end of the transaction. */
    public static final int REUSABLE_BYTES_MAX = Changes.COPIED_BYTES_MAX;

    private static final byte[] NOTHING = {};

    private final CriticalSection section;
    private final Overlay overlay;
    private final NodeClock clock;
    private final long actor;
    private final SiblingWriter siblings;
    private final KeyspaceCensus census;
    private final ElementTracker elements;
    private final Record outgoing = new Record();
    private final Record probe = new Record();
    private final ValuePatch patch = new ValuePatch();

    private long hits;
    private long misses;
    private boolean countsReads = true;

    public DataView(
            Overlay overlay,
            NodeClock clock,
            long actor,
            SiblingWriter siblings,
            KeyspaceCensus census,
            ElementTracker elements) {
        this.section = overlay.section();
        this.overlay = overlay;
        this.clock = clock;
        this.actor = actor;
        this.siblings = siblings;
        this.census = census;
        this.elements = elements;
    }

    /** Reads that found something. Any thread may ask, and gets the number as of about now. */
    public long hits() {
        return hits;
    }

    /** Reads that found nothing; likewise. */
    public long misses() {
        return misses;
    }

    /** The wall clock, in milliseconds since 1970. It stands still during a turn. */
    public long nowMillis() {
        return section.nowMillis();
    }

    /** Where a new lifetime begins: now, or at the later of two times that the members dispute. */
    public long lifetimeStartMillis() {
        return nowMillis() + clock.doubtMillis();
    }

    public BulkWrites bulk() {
        return overlay.bulk;
    }

    // ---- reading

    /** Reads what a key holds. False when a reader sees nothing there: {@code into} is what hides it, or empty. */
    public boolean read(Key key, Record into) {
        return read(key, into, ValuePart.ALL);
    }

    /** The same of a part of the value: {@code into} has at least that. */
    public boolean read(Key key, Record into, ValuePart part) {
        if (!readRecord(key, into, part)) {
            return false;
        }
        if (into.showsCollection() && overlay.isAlone()) {
            overlay.residents().showLastChange(key, into, nowMillis());
        }
        return !isEmptied(key, into);
    }

    /** Reads another part of a string that this command has found. That counts as no further hit. */
    public void readAgain(Key key, Record into, ValuePart part) {
        overlay.read(key, into, part);
        // Of several siblings this chooses the one that is shown now.
        boolean ignored = into.isLive(nowMillis());
    }

    /**
     * Whether a live record is the header of a collection whose last element has expired or was removed. The key does
     * not exist then, and a command may give it any type.
     */
    public boolean isEmptied(Key key, Record live) {
        if (live.isPointer()) {
            Key inode = new Key();
            Record header = new Record().copyOf(live);
            return !follow(inode.setEncoded(key.bytes(), 0, key.size()), header) || isEmptied(inode, header);
        }
        return live.showsCollection() && !live.isSurelyFilled() && elements.areGone(key, live);
    }

    /**
     * Goes from a pointer to its {@linkplain Inodes inode}: both arguments become the inode's. Any other live record
     * stays as it is. Returns whether the record is live.
     */
    public boolean follow(Key key, Record live) {
        if (live.isPointer()) {
            byte[] pointer = Inodes.pointerOf(live);
            overlay.followed.set(key, pointer);
            overlay.read(Inodes.target(pointer, key), live, ValuePart.ALL);
        }
        return live.isLive(nowMillis());
    }

    public boolean exists(Key key) {
        if (overlay.deferred(key) != null) {
            countHit();
            return true;
        }
        return readRecord(key, probe, ValuePart.NONE) && !isEmptied(key, probe);
    }

    /** Reads a header or an element. Unlike {@link #read} it may find a collection that has lost its last element. */
    public boolean readRecord(Key key, Record into) {
        return readRecord(key, into, ValuePart.ALL);
    }

    private boolean readRecord(Key key, Record into, ValuePart part) {
        overlay.read(key, into, part);
        return countRead(into);
    }

    /** Says whether the next reads count as hits and misses. Those that no client has asked for do not. */
    public void countsReads(boolean isSo) {
        countsReads = isSo;
    }

    public void countHit() {
        hits += countsReads ? 1 : 0;
    }

    /** Returns whether the record is live. */
    public boolean countRead(Record read) {
        boolean isLive = read.isLive(read.hasEnds() ? nowMillis() : 0);
        if (isLive) {
            countHit();
        } else if (countsReads) {
            misses++;
        }
        return isLive;
    }

    /** {@link #read} for a command that goes on to {@link #copy} the value: {@code into} may be without it. */
    public boolean readToCopy(Key key, Record into) {
        return read(key, into, overlay.isAlone() ? ValuePart.NONE : ValuePart.ALL);
    }

    // ---- strings

    /** Stores a value that ends at {@code expireAtMillis} (0: never), in place of what was there. */
    public void write(Key key, byte[] value, int offset, int size, long expireAtMillis) {
        writeValue(key, value, offset, size, expireAtMillis, false);
    }

    /** The same for a handler that neither fails nor uses the data afterwards. */
    public void writeLast(Key key, byte[] value, int offset, int size, long expireAtMillis) {
        writeValue(key, value, offset, size, expireAtMillis, true);
    }

    private void writeValue(Key key, byte[] value, int offset, int size, long expireAtMillis, boolean isLast) {
        if (keepsSiblings(key)) {
            write(key, value, offset, size, expireAtMillis, null);
            return;
        }
        Record made = outgoing.setValue(version(key), actor, expireAtMillis, value, offset, size);
        if (isLast) {
            overlay.writeLast(key, made);
        } else {
            overlay.write(key, made, false);
        }
        // The value is a slice of the request, which may be large.
        outgoing.clear();
    }

    /**
     * Overwrites a part of a large value, filling up with zero bytes as far as needed. Its expiry stays.
     *
     * @param read what {@link #read} has just found of the value, with some of its bytes; empty when there is none
     */
    public void patch(Key key, Record read, int start, byte[] bytes, int offset, int size) {
        if (read.isCausal() || keepsSiblings(key) || !overlay.commit().preparePatch(key, read, start, start + size)) {
            Record whole = read.isPart() ? readWhole(key, read) : read;
            byte[] value = patched(whole, start, bytes, offset, size);
            write(key, value, 0, value.length, whole.expireAtMillis());
            return;
        }
        Record base = read;
        if (!read.hasValue()) {
            base = outgoing.setValue(version(key), actor, 0, NOTHING, 0, 0);
            overlay.write(key, base, false);
        }
        patch.base(base.hlc(), base.actor()).version(version(key), actor, base.expireAtMillis());
        overlay.patch(key, patch.bytes(start, bytes, offset, size), patch.sizeAfter(base.wholeValueSize()));
    }

    public static byte[] patched(Record whole, int start, byte[] bytes, int offset, int size) {
        byte[] value = new byte[Math.max(whole.valueSize(), start + size)];
        System.arraycopy(whole.valueArray(), whole.valueOffset(), value, 0, whole.valueSize());
        System.arraycopy(bytes, offset, value, start, size);
        return value;
    }

    /**
     * Stores a value under another key, with its expiry.
     *
     * @param read what {@link #readToCopy} has just found at {@code from}
     */
    public void copy(Key from, Record read, Key to) {
        boolean isLarge = read.wholeValueSize() > COPIED_AT_ONCE_MAX && !read.isCausal() && !keepsSiblings(to);
        if (isLarge
                && overlay.mayCommitEarly()
                && !overlay.changes().touch(from)
                && overlay.commit().prepareCopy(from, read, to)) {
            outgoing.setValue(version(to), actor, read.expireAtMillis(), NOTHING, 0, 0);
            overlay.showAll();
            overlay.pin();
            if (overlay.commit().writeCopy(to, outgoing)) {
                return;
            }
        }
        Record whole = readWhole(from, read);
        write(to, whole.valueArray(), whole.valueOffset(), whole.valueSize(), whole.expireAtMillis());
    }

    /** A large value gets a record of its own, whose array nobody reuses. */
    private Record readWhole(Key key, Record read) {
        Record whole = read.wholeValueSize() > REUSABLE_BYTES_MAX ? new Record() : probe;
        readAgain(key, whole, ValuePart.ALL);
        return whole;
    }

    // ---- keys

    /** Deletes, without looking whether there is anything. */
    public void delete(Key key) {
        if (keepsSiblings(key)) {
            delete(key, null);
        } else {
            overlay.write(key, outgoing.setTombstone(version(key), actor), false);
        }
    }

    /** Deletes what {@link #read} has found. Elements that another node adds at the same time stay. */
    public void deleteFound(Key key, Record read) {
        if (read.showsCollection()) {
            delete(key, null);
        } else {
            delete(key);
        }
    }

    /** Changes when a key ends and nothing else; 0 is never. Only for keys that exist. */
    public void expire(Key key, long expireAtMillis) {
        overlay.read(key, siblings.state(), ValuePart.NONE);
        expireRead(key, expireAtMillis);
    }

    /** The same for any key. Returns whether it exists. */
    public boolean expireIfThere(Key key, long expireAtMillis) {
        boolean exists = readRecord(key, siblings.state(), ValuePart.NONE) && !isEmptied(key, siblings.state());
        if (exists) {
            expireRead(key, expireAtMillis);
        }
        return exists;
    }

    private void expireRead(Key key, long expireAtMillis) {
        Record read = siblings.state();
        if (!keepsSiblings(key) && !(read.isLive(nowMillis()) && read.showsCollection())) {
            overlay.write(key, outgoing.setExpiry(versionOfExpiry(key, read), actor, expireAtMillis), false);
            return;
        }
        // A store has no parts of causal records. Other replicas may have sent only the versions.
        if (read.isCausal() && overlay.isAlone()) {
            overlay.commit().checkState(key);
            siblings.begin(overlay.commit(), key);
        } else {
            readState(key);
        }
        elements.expire(key, read, () -> siblings.stage(overlay, key, siblings.expire(nowMillis(), expireAtMillis)));
    }

    /**
     * Compaction counts on an expiry being dated before the one that it replaces. Other writers advance the node's
     * clock while a command is suspended, so such a command takes the time of its own clock.
     */
    private long versionOfExpiry(Key key, Record read) {
        long version = version(key);
        long least = Math.max(read.maxHlc(), HybridLogicalClock.lastOf(nowMillis() - 1)) + 1;
        return overlay.isSuspended() && read.isLive(nowMillis()) ? Math.min(version, least) : version;
    }

    /** Deletes everything in a database, at a cost that does not depend on how much that is. */
    public void clearDatabase(int database) {
        overlay.clear(database, version(null));
    }

    private long version(@Nullable Key key) {
        overlay.commit().check(key);
        return clock.tick(nowMillis());
    }

    // ---- siblings

    /** Whether writes to the key that have not seen each other are kept side by side. */
    public boolean keepsSiblings(Key key) {
        return siblings.keepsSiblings(key);
    }

    /** The same for a value whose siblings can be united, so that no client ever has to choose among them. */
    public boolean keepsSiblingsToUnite(Key key) {
        return keepsSiblings(key) || overlay.commit().mayMeetRivals(key);
    }

    /**
     * Stores a value in place of the siblings that {@code seen} has seen; others stay beside it.
     *
     * @param seen null for all that the command can read of the key
     */
    public void write(Key key, byte[] value, int offset, int size, long expireAtMillis, @Nullable Context seen) {
        readState(key);
        siblings.stage(overlay, key, siblings.write(nowMillis(), seen, value, offset, size, expireAtMillis));
    }

    /** Deletes the siblings or elements that {@code seen} has seen; likewise. */
    public void delete(Key key, @Nullable Context seen) {
        readState(key);
        Key inode = seen == null && siblings.state().isPointer() ? Inodes.target(siblings.state()) : null;
        if (inode != null && Inodes.belongsTo(key, inode, (of, into) -> overlay.read(of, into, ValuePart.ALL))) {
            delete(inode, null);
        }
        if (inode != null) {
            readState(key);
        }
        siblings.stage(overlay, key, siblings.delete(nowMillis(), seen, isAlone()));
    }

    /** Whether a change of the number that was read is an {@link #increment}. If not, the new number is written. */
    public boolean mayCount(Key key, Record read, long before, long after) {
        return keepsSiblings(key) && siblings.mayCount(read, before, after);
    }

    /**
     * Adds to the integer at a key that keeps siblings, so that what others add at the same time counts too.
     *
     * @param read what {@link #read} has just found of the key; used up
     */
    public void increment(Key key, long delta, Record read) {
        if (read.showsCollection()) {
            // The header of a hash outlives its last field.
            delete(key, null);
            readAgain(key, read, ValuePart.ALL);
        }
        if (overlay.isAlone()) {
            overlay.commit().checkState(key);
        } else {
            readState(key);
        }
        siblings.stage(
                overlay, key, siblings.increment(overlay.isAlone() ? read : siblings.state(), nowMillis(), delta));
    }

    private void readState(Key key) {
        overlay.commit().checkState(key);
        overlay.read(key, siblings.state(), ValuePart.ALL);
        siblings.begin(overlay.commit(), key);
    }

    /** Says which records the command will read, so that they are fetched together. */
    public void expect(Key[] keys, int count) {
        boolean areHere = true;
        for (int i = 0; i < count && !overlay.isAlone(); i++) {
            areHere &= overlay.expect(keys[i]);
        }
        if (!areHere) {
            throw Reroute.FETCH.restart();
        }
    }

    // ---- all keys; only on a worker

    /** Whether no other node has a part in the data. */
    public boolean isAlone() {
        return overlay.isAlone();
    }

    /** Whether no other node changes the command's keys meanwhile: on a node alone, and under a leader's lock. */
    public boolean isChangedAlone() {
        return overlay.commit().isAtomic();
    }

    /** Sends the command to a worker, unless it is on one or cannot go to one. */
    public void takeLong() {
        if (overlay.commit().mayRunOnWorker()) {
            section.checkMayWait();
        }
    }

    /**
     * Scans the live keys of a database whose tokens lie in {@code [fromToken, throughToken]}, unsigned, in ring order.
     * Keys that are there throughout are met exactly once.
     */
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        overlay.showAll();
        return !overlay.staysStaged()
                ? overlay.source().scan(database, fromToken, throughToken)
                : new StagedScan(
                        (key, into) -> read(key, into, ValuePart.NONE), overlay, database, fromToken, throughToken);
    }

    /** Hands over each live key of a database that a filter takes, in ring order. The next key overwrites it. */
    public void eachKey(int database, KeyFilter filter, Consumer<Key> taker) {
        overlay.showAll();
        if (overlay.changes().count() == 0) {
            overlay.source().eachKey(database, filter, taker);
        } else {
            Source.eachKey(scan(database, 0, -1), filter, taker);
        }
    }

    public long countKeys(int database) {
        return countKeys(database, 0, HashSlot.COUNT);
    }

    /** Of the hash slots {@code [firstSlot, endSlot)}. */
    public long countKeys(int database, int firstSlot, int endSlot) {
        overlay.showAll();
        return overlay.changes().count() == 0
                ? overlay.source().countKeys(database, firstSlot, endSlot)
                : scan(database, HashSlot.firstToken(firstSlot), HashSlot.lastToken(endSlot - 1))
                        .countRest();
    }

    /** The same for each of the slots by itself. */
    public long[] countKeysBySlot(int database, int firstSlot, int endSlot) {
        overlay.showAll();
        if (overlay.changes().count() == 0) {
            return overlay.source().countKeysBySlot(database, firstSlot, endSlot);
        }
        long[] counts = new long[endSlot - firstSlot];
        try (PausingCursor keys = scan(database, HashSlot.firstToken(firstSlot), HashSlot.lastToken(endSlot - 1))) {
            while (keys.next()) {
                counts[keys.key().slot() - firstSlot]++;
            }
        }
        return counts;
    }

    /** Finds a live key of a database where most keys are deleted or expired; null if there is none. */
    public @Nullable Key someKey(int database) {
        overlay.showAll();
        Key held = census.someKey(database);
        if (overlay.mayCommitEarly() || (held != null && exists(held))) {
            return held;
        }
        try (RecordCursor cursor = scan(database, 0, -1)) {
            return cursor.next()
                    ? new Key().setEncoded(cursor.key().bytes(), 0, cursor.key().size())
                    : null;
        }
    }
}
