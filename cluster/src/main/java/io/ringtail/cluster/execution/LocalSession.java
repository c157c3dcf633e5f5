package io.ringtail.cluster.execution;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.SlotChanges;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A session of the {@link LocalCoordinator}. Confined to its thread. */
final class LocalSession implements DataSession {

    /** Bytes that may wait for the end of a turn; beyond, they are handed to the log ahead of it. */
    private static final int PENDING_BYTES_MAX = 32 << 20;

    private static final byte[] NOTHING = {};

    private final LocalCoordinator coordinator;
    private final Store store;
    private final StoreSession data;
    private final ReentrantLock exclusive;
    private final boolean mayBlock;
    private final LongConsumer pause;
    private boolean mayWait;
    private final long actor;
    private final Record outgoing = new Record();
    private final Record probe = new Record();
    private final ValuePatch patch = new ValuePatch();
    private final SiblingWriter siblings;
    private final CollectionWriter collections;
    private final HeldPlace heldPlace = new HeldPlace();
    private final WorkAhead workAhead = new WorkAhead(this);
    private final LocalMembers members;
    private final LocalKeys keys = new LocalKeys(this);
    private long nowMillis;
    private boolean wrote;
    /** Whether anything was written since the exclusive stretch began. */
    private boolean wroteInStretch;
    /** What the exclusive stretch has read last. */
    private @Nullable Record lastRead;
    private long loggedPosition;

    /**
     * Reads that found something, and that did not. Written by this session's thread, read by anyone as of about now.
     */
    long hits;

    long misses;

    LocalSession(LocalCoordinator coordinator, Store store, boolean mayBlock, LongConsumer pause) {
        this.coordinator = coordinator;
        this.store = store;
        this.data = store.session();
        this.exclusive = coordinator.exclusive();
        this.mayBlock = mayBlock;
        this.pause = pause;
        this.mayWait = mayBlock;
        this.actor = store.actor();
        this.siblings = coordinator.siblingWriter();
        this.collections = coordinator.collectionWriter();
        this.members = new LocalMembers(this, coordinator.knownMembers(), exclusive, workAhead);
    }

    @Override
    public long nowMillis() {
        long now = nowMillis;
        if (now == 0) {
            now = coordinator.wallClock().millis();
            nowMillis = now;
        }
        return now;
    }

    @Override
    public void prefetch(Key[] keys, int count) {
        data.prefetch(keys, count, true);
    }

    @Override
    public void bringIntoMemory(Key key) {
        boolean ignored = readHeld(key, probe);
    }

    @Override
    public boolean read(Key key, Record into) {
        return read(key, into, ValuePart.ALL);
    }

    @Override
    public boolean read(Key key, Record into, ValuePart part) {
        boolean live = readRecord(key, into, part);
        return live && into.showsCollection() && !into.isSurelyFilled() ? hasMember(key, into) : live;
    }

    /** Whether a set that has lost members has any left. */
    boolean hasMember(Key key, Record header) {
        return !gather(key, header, ThreadLocalRandom.current().nextLong(), 1, false).isEmpty();
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        return header.hasElementsOutside()
                ? members.gather(key, header, fromHash, wanted, toChange)
                : NameWalk.ofHeld(key, header, 0, nowMillis()).some(fromHash, wanted);
    }

    @Override
    public PausingCursor members(Key key, Record header, long fromHash) {
        if (!header.hasElementsOutside()) {
            return NameWalk.ofHeld(key, header, fromHash, nowMillis());
        }
        if (!mayWait) {
            throw ColdReadException.INSTANCE;
        }
        return members.walk(key, header, fromHash);
    }

    @Override
    public long countMembers(Key key, Record header) {
        if (!mayWait) {
            throw ColdReadException.INSTANCE;
        }
        return members.count(key, header);
    }

    @Override
    public void boundWork() {
        workAhead.bound(mayBlock && exclusive.getHoldCount() == 1);
    }

    @Override
    public void workAhead() {
        workAhead.run();
    }

    @Override
    public void gatherAhead(Key key, Record header, int wanted) {
        members.gatherAhead(key, header, wanted);
    }

    @Override
    public void copyAhead(Key key, Record read, int size) {
        if (read.isCausal() || keepsSiblings(key)) {
            return;
        }
        boolean within = exclusive.isHeldByCurrentThread();
        boolean canPatch;
        exclusive.lock();
        try {
            canPatch = data.canPatch(key, read, size, COPIED_AT_ONCE_MAX);
        } finally {
            exclusive.unlock();
        }
        if (canPatch) {
            return;
        }
        if (!mayWait) {
            throw ColdReadException.INSTANCE;
        }
        if (!within) {
            copyValue(key, size, false);
        } else if (workAhead.mayLetGo()) {
            throw letGoToCopy(key, size, false);
        }
    }

    private LongWorkException letGoToCopy(Key key, int size, boolean isNew) {
        Key copied = new Key().setEncoded(key.bytes(), 0, key.size());
        return workAhead.letGo(key, () -> copyValue(copied, size, isNew));
    }

    private void copyValue(Key key, int size, boolean isNew) {
        try {
            if (isNew) {
                data.zerosAhead(key, size);
            } else {
                data.copyAhead(key, size);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the command that has begun may be begun again: it has written nothing yet. */
    boolean mayBeginAgain() {
        return !wroteInStretch;
    }

    /** A walk over what is held of a set, from a hash on. */
    MemberCursor walk(Key key, Record header, long fromHash) {
        byte[] behind = MemberKeys.before(key, header.causal().type(), fromHash);
        long voidThrough = header.isCausal() ? header.causal().membersVoidThrough() : 0;
        return new MemberCursor(data.scanDatabase(key.database(), behind, key.token(), key.token(), voidThrough), key, header, fromHash, nowMillis());
    }

    @Override
    public boolean readRecord(Key key, Record into) {
        return readRecord(key, into, ValuePart.ALL);
    }

    @Override
    public boolean readRecord(Key key, Record into, ValuePart part) {
        lastRead = part == ValuePart.ALL ? into : null;
        try {
            boolean live =
                    switch (data.get(key, into, part, mayWait)) {
                        case FOUND -> into.isLive(into.hasEnds() ? nowMillis() : 0);
                        case MISSING -> {
                            into.clear();
                            yield false;
                        }
                        case COLD -> throw ColdReadException.INSTANCE;
                    };
            if (live) {
                hits++;
            } else {
                misses++;
            }
            return live;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean exists(Key key) {
        return read(key, probe, ValuePart.NONE);
    }

    @Override
    public void write(Key key, byte[] value, int offset, int size, long expireAtMillis) {
        if (keepsSiblings(key)) {
            write(key, value, offset, size, expireAtMillis, null);
            return;
        }
        long hlc = beginWrite();
        merge(key, outgoing.setValue(hlc, actor, expireAtMillis, value, offset, size));
    }

    @Override
    public void patch(Key key, Record read, int start, byte[] bytes, int offset, int size) {
        if (read.isCausal() || keepsSiblings(key)) {
            DataSession.super.patch(key, read, start, bytes, offset, size);
            return;
        }
        // The command cannot be begun again once it has written. What it reads then was in memory when it began.
        boolean mayBlockNow = mayWait || wroteInStretch;
        boolean mustGoOn = mayBlockNow && !workAhead.mayLetGo();
        long baseHlc = read.hlc();
        long baseActor = read.actor();
        if (!read.hasValue()) {
            if (!data.canPatch(key, read, start + size, COPIED_AT_ONCE_MAX)) {
                if (mustGoOn) {
                    DataSession.super.patch(key, read, start, bytes, offset, size);
                    return;
                }
                throw mayBlockNow ? letGoToCopy(key, start + size, true) : ColdReadException.INSTANCE;
            }
            baseHlc = beginWrite();
            baseActor = actor;
            merge(key, outgoing.setValue(baseHlc, actor, 0, bytes, offset, 0));
            mustGoOn = true;
        }
        long hlc = beginWrite();
        patch.base(baseHlc, baseActor).version(hlc, actor, read.expireAtMillis()).bytes(start, bytes, offset, size);
        try {
            if (!data.patch(key, patch, mayBlockNow, mustGoOn ? Integer.MAX_VALUE : COPIED_AT_ONCE_MAX)) {
                int after = patch.sizeAfter(read.wholeValueSize());
                throw mayBlockNow ? letGoToCopy(key, after, false) : ColdReadException.INSTANCE;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        wroteInStretch = true;
    }

    @Override
    public boolean readToCopy(Key key, Record into) {
        return read(key, into, ValuePart.NONE);
    }

    @Override
    public void copy(Key from, Record read, Key to) {
        if (read.wholeValueSize() <= COPIED_AT_ONCE_MAX || read.isCausal() || keepsSiblings(to)) {
            DataSession.super.copy(from, read, to);
            return;
        }
        if (data.hasCopied(from, read, to)) {
            long hlc = beginWrite();
            if (data.mergeCopied(to, outgoing.setValue(hlc, actor, read.expireAtMillis(), NOTHING, 0, 0))) {
                wroteInStretch = true;
                return;
            }
        } else if (!mayWait && !wroteInStretch) {
            throw ColdReadException.INSTANCE;
        } else if (workAhead.mayLetGo()) {
            Key source = new Key().setEncoded(from.bytes(), 0, from.size());
            Key target = new Key().setEncoded(to.bytes(), 0, to.size());
            throw workAhead.letGo(to, () -> copyValue(source, target));
        }
        DataSession.super.copy(from, read, to);
    }

    private void copyValue(Key from, Key to) {
        try {
            data.copyAhead(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void delete(Key key) {
        if (keepsSiblings(key)) {
            delete(key, null);
            return;
        }
        long hlc = beginWrite();
        merge(key, outgoing.setTombstone(hlc, actor));
    }

    @Override
    public void expire(Key key, long expireAtMillis) {
        if (keepsSiblings(key) || holdsSet(key)) {
            readState(key);
            long before = siblings.state().maxHlc();
            Record made = siblings.expire(nowMillis(), expireAtMillis);
            writeState(key, made);
            coordinator.knownMembers().keep(key, before, made.maxHlc());
            return;
        }
        long hlc = beginWrite();
        merge(key, outgoing.setExpiry(hlc, actor, expireAtMillis));
    }

    private boolean holdsSet(Key key) {
        if (!readHeld(key, probe, ValuePart.NONE)) {
            throw ColdReadException.INSTANCE;
        }
        return probe.isLive(nowMillis()) && probe.showsCollection();
    }

    @Override
    public boolean keepsSiblings(Key key) {
        return coordinator.keepsSiblings(key);
    }

    @Override
    public void write(Key key, byte[] value, int offset, int size, long expireAtMillis, @Nullable Context seen) {
        readState(key);
        writeState(key, siblings.write(nowMillis(), seen, value, offset, size, expireAtMillis));
    }

    @Override
    public void delete(Key key, @Nullable Context seen) {
        readState(key);
        writeState(key, siblings.delete(nowMillis(), seen));
    }

    @Override
    public void increment(Key key, long delta, Record read) {
        checkWritable();
        writeState(key, siblings.increment(read, nowMillis(), delta));
    }

    @Override
    public void changeElements(Key key, @Nullable Record read, ElementChanges changes, boolean begins) {
        checkWritable();
        heldPlace.header = read == lastRead && !wroteInStretch ? read : null;
        collections.change(nowMillis(), key, changes, begins, ProtocolVersion.NEWEST >= ProtocolVersion.ELEMENTS, heldPlace);
        coordinator.knownMembers().changed(key, collections.headerBeforeHlc(), collections.headerHlc(), changes, begins);
    }

    /** What this node holds is all there is. */
    private final class HeldPlace implements CollectionWriter.Place {
        /** The header as it is held, when it is known already. */
        private @Nullable Record header;

        @Override
        public Record readHeader(Key key, Context seen, Record spare) {
            Record known = header;
            if (known == null) {
                return CollectionWriter.Place.super.readHeader(key, seen, spare);
            }
            seen.of(known);
            return known;
        }

        @Override
        public void read(Key key, Context seen, Record state) {
            readHeldOrThrow(key, state);
            seen.of(state);
        }

        @Override
        public void write(Key key, Record record) {
            merge(key, record);
        }

        @Override
        public void writeHeader(Key key, Record whole) {
            wroteInStretch = true;
            data.replace(key, whole);
        }

        /** All that is written within a turn is in the log together or not at all. */
        @Override
        public boolean put(Key key, Record element) {
            merge(key, element);
            return true;
        }
    }

    /** Has the state of a key whose siblings are kept be what is held of it. */
    private void readState(Key key) {
        checkWritable();
        readHeldOrThrow(key, siblings.state());
        siblings.readAll();
    }

    /**
     * Waits for the disk once the command has written: it cannot be begun again then. What it asks for now was in
     * memory when it began.
     */
    private void readHeldOrThrow(Key key, Record into) {
        if (readHeld(key, into)) {
            return;
        }
        if (!wroteInStretch) {
            throw ColdReadException.INSTANCE;
        }
        boolean before = mayWait;
        mayWait = true;
        try {
            boolean ignored = readHeld(key, into);
        } finally {
            mayWait = before;
        }
    }

    /**
     * What is held of a key, whether a reader sees any of it or not; false when it cannot be told without waiting for
     * the disk.
     */
    boolean readHeld(Key key, Record into) {
        return readHeld(key, into, ValuePart.ALL);
    }

    private boolean readHeld(Key key, Record into, ValuePart part) {
        try {
            switch (data.get(key, into, part, mayWait)) {
                case FOUND -> {
                    return true;
                }
                case MISSING -> into.clear();
                case COLD -> {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void clearDatabase(int database) {
        data.clear(database, beginWrite());
    }

    /** Notes that this turn writes, though not through this session's own methods. */
    void noteWrite() {
        wrote = true;
    }

    private long beginWrite() {
        checkWritable();
        return coordinator.tick(nowMillis());
    }

    /** Why the store takes no writes; null when it does. */
    @Nullable String refusal() {
        return store.refusal();
    }

    private void merge(Key key, Record record) {
        wroteInStretch = true;
        data.merge(key, record);
    }

    /** Writes what was made of all that is held of a key. */
    private void writeState(Key key, Record made) {
        if (siblings.isWhole()) {
            wroteInStretch = true;
            data.replace(key, made);
        } else {
            // What was pruned here may still hide what an older table has.
            merge(key, made);
        }
    }

    private void checkWritable() {
        if (!wrote) {
            String refusal = store.refusal();
            if (refusal != null) {
                throw new WriteRefusedException(refusal);
            }
            wrote = true;
        }
    }

    @Override
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        return new LiveKeyCursor(
                behind -> data.scanDatabase(database, behind, fromToken, throughToken, 0),
                database,
                nowMillis(),
                (key, header) -> hasMember(key, header));
    }

    @Override
    public void eachKey(int database, KeyFilter filter, Consumer<Key> taker) {
        if (!exclusive.isHeldByCurrentThread() || !keys.give(database, filter, taker)) {
            DataSession.super.eachKey(database, filter, taker);
        }
    }

    @Override
    public void keysAhead(int database, KeyFilter filter) {
        keys.find(database, filter);
    }

    @Override
    public @Nullable Key someKey(int database) {
        return coordinator.someKey(database);
    }

    /** Where the store has changed. */
    SlotChanges changes() {
        return store.changes();
    }

    @Override
    public long countKeys(int database) {
        return coordinator.countKeys(database);
    }

    @Override
    public boolean mayBlock() {
        return mayBlock;
    }

    /** Whether reads may wait for a disk just now. */
    boolean mayWait() {
        return mayWait;
    }

    @Override
    public void allowWaiting(boolean allowed) {
        mayWait = allowed || mayBlock;
        workAhead.bound(false);
    }

    @Override
    public void enterExclusive() {
        exclusive.lock();
        if (exclusive.getHoldCount() == 1) {
            coordinator.exclusiveHeld(true);
            wroteInStretch = false;
            lastRead = null;
            if (mayBlock) {
                // What was read ahead may have taken long.
                nowMillis = 0;
            }
        }
    }

    /** Whether the exclusive stretch goes on when the one that was entered last ends. */
    boolean isNested() {
        return exclusive.getHoldCount() > 1;
    }

    @Override
    public void exitExclusive() {
        boolean outermost = exclusive.getHoldCount() == 1;
        boolean appendNow = false;
        boolean hasEnded = false;
        if (outermost) {
            coordinator.exclusiveHeld(false);
            hasEnded = workAhead.endStretch();
            if (hasEnded) {
                members.forgetAhead();
                keys.forget();
            }
            appendNow = store.pendingBytes() > PENDING_BYTES_MAX;
        }
        exclusive.unlock();
        if (hasEnded) {
            data.forgetCopied();
        }
        if (appendNow) {
            try {
                store.append();
            } catch (IOException keptByTheLog) {
                // Whoever wrote it is told at the end of its turn, whose append begins with what was kept.
                return;
            }
        }
    }

    @Override
    public void awaitExclusive() {
        if (coordinator.isExclusiveHeld() && !exclusive.isHeldByCurrentThread()) {
            exclusive.lock();
            exclusive.unlock();
        }
    }

    @Override
    public long endTurn() {
        nowMillis = 0;
        boolean wroteNow = wrote;
        wrote = false;
        data.release();
        // Also after a turn that only read: what it read may be another session's, and not in the log yet.
        if (wroteNow || store.hasPending()) {
            append();
            if (wroteNow) {
                throttle();
            }
        }
        long position = store.durabilityToAwait(wroteNow);
        // Asked in this order: a sync that fails in between breaks off the wait for the position.
        if (wroteNow && position == 0 && store.isReadOnlyForGood()) {
            throw new WriteRefusedException(String.valueOf(store.refusal()));
        }
        return position;
    }

    /**
     * The position of the log that covers all that this session had written by its last turn's end;
     * {@link Long#MAX_VALUE} when the log has not taken it.
     */
    long loggedPosition() {
        return loggedPosition;
    }

    /** Up to which the log is durable. */
    long durablePosition() {
        return store.durablePosition();
    }

    private void append() {
        loggedPosition = Long.MAX_VALUE;
        try {
            loggedPosition = store.append();
        } catch (IOException e) {
            throw new WriteRefusedException("MISCONF the outcome of this write is unknown, the commit log could not take it yet: "
                    + e.getMessage());
        }
    }

    /** Lets flushing catch up, a little every turn, when writes come in faster than they can be flushed. */
    private void throttle() {
        long nanos = store.throttleNanos();
        if (nanos > 0) {
            pause.accept(nanos);
        }
    }

    @Override
    public void close() {
        data.close();
        coordinator.forget(this);
    }
}
