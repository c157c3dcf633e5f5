package io.ringtail.cluster.fetch;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.ReadListener;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Brings a command on an event loop what it needs while it waits: its slot's lock, records read at a quorum, elements
 * of large collections, a copy of a large value. Confined to the loop.
 */
public final class Fetcher {
    private static final int MEMORY_LOOK_MILLIS = 20;
    /** How often a command looks for the memory that its records need, before it is refused: for about two seconds. */
    private static final int MEMORY_LOOKS = 100;
    /** Smaller values are fetched even if the command looks at a part of them only. */
    private static final int LEFT_BYTES_MIN = 4096;

    private static final int UNCOUNTED_BYTES_MAX = 256 << 10;

    /** Writes whose slot was let go of before they had their quorums, the oldest first. */
    private final ArrayDeque<WriteGroup> releasedEarly = new ArrayDeque<>();

    private final RunContext context;
    private final StoreSession store;
    private final Peers peers;
    private final long selfId;
    private final Quorums quorums;
    private final SlotLocks locks;
    private final Leadership leadership;
    private final ValuePart small = new ValuePart().bytes(0, LEFT_BYTES_MIN - 1);
    private final ValuePart uncounted = new ValuePart().bytes(0, UNCOUNTED_BYTES_MAX - 1);
    private final Loop loop;
    private final FetchedMemory memory;
    private final SyncedFetches synced;
    private final Record probe = new Record();
    private final Key[] prefetched = new Key[ReplicaData.PREFETCH_MAX];

    public Fetcher(RunContext context, StoreSession store, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.store = store;
        this.selfId = peers.selfId();
        this.quorums = peers.quorums();
        this.locks = peers.leaders().node.locks;
        this.leadership = peers.leaders().node;
        this.loop = peers.loop();
        this.memory = new FetchedMemory(quorums.memory());
        this.synced = new SyncedFetches(peers);
    }

    /** Whether the collection at a key may have elements with records of their own, by what this node holds. */
    public boolean seemsLarge(Key key) {
        return !quorums.readHeld(key, probe, ValuePart.NONE) || probe.hasElementsOutside();
    }

    /**
     * Places a client's command here, and reads its keys at a quorum.
     *
     * @param slot to be locked first, until {@link #release}; negative is none
     * @param resume called when what the command waits for has come, or has failed; also after {@link #fetchMissing}
     * @return whether there is nothing to wait for: {@code resume} is not called then
     * @throws QuorumException when there is no memory for so many keys, or too many commands wait for the lock
     */
    public boolean fetch(ClientState client, Key[] keys, int count, int slot, Runnable resume) {
        place(client, count, resume);
        client.locks.reset(client.isLed() ? leadership.shards().of(keys[0]) : null);
        boolean hasLock = slot < 0 || lock(client, slot);
        if (hasLock) {
            client.locks.beginTerm(leadership.shards());
        }
        // A leader that trusts its store reads each key when the job comes to it.
        if (hasLock && client.trace() == null && areCurrent(client, keys, count)) {
            return true;
        }
        add(client.fetched, keys, count);
        return hasLock && (client.locks.isLacking() || ask(client));
    }

    private boolean areCurrent(ClientState client, Key[] keys, int count) {
        boolean areSo = count > 0 && !client.locks.isLacking();
        for (int i = 0; areSo && i < count; i++) {
            areSo = isCurrent(client, keys[i]);
        }
        return areSo;
    }

    /** {@link #fetch} for a job that borrows its locks. Returns the step that reads its keys when it has the locks. */
    public Runnable fetchLater(ClientState client, Key[] keys, int count, Runnable resume) {
        boolean reads = !client.findings().isBlind() || client.ledReadLevel() != null;
        place(client, count, resume);
        add(client.fetched, keys, reads ? count : 0);
        client.locks.reset(null);
        return () -> {
            if (askLocked(client)) {
                resume.run();
            }
        };
    }

    private void place(ClientState client, int count, Runnable resume) {
        Fetched of = client.fetched;
        of.clear();
        memory.addKeys(of, count);
        client.place();
        of.resumeBy(resume);
    }

    private static void add(Fetched of, Key[] keys, int count) {
        for (int i = 0; i < count; i++) {
            of.add(keys[i]);
        }
    }

    /** Calls back when a quorum read at any node finds what this loop has written under slot locks so far. */
    public void whenLockedWritesEnd(Runnable then) {
        whenDone(List.copyOf(releasedEarly).iterator(), then);
    }

    private static void whenDone(Iterator<WriteGroup> groups, Runnable then) {
        while (groups.hasNext()) {
            WriteGroup group = groups.next();
            if (!group.isDone()) {
                group.whenDone(() -> whenDone(groups, then));
                return;
            }
        }
        then.run();
    }

    /** Returns whether the client has the lock now. If not, its keys are asked for when it gets the lock. */
    private boolean lock(ClientState client, int slot) {
        Fetched of = client.fetched;
        int number = of.number();
        SlotLocks.Grant grant = locks.acquire(slot, loop, () -> {
            if (of.number() != number) {
                // The client is gone.
                locks.release(slot);
                return;
            }
            client.locks.locked(slot);
            quorums.beginTurn();
            if (askLocked(client)) {
                of.resume();
            }
        });
        switch (grant) {
            case NOW -> client.locks.locked(slot);
            case LATER -> client.note(selfId, "wait for slot", "another command has it");
            case REFUSED -> throw new QuorumException(SlotLocks.TOO_MANY);
        }
        return client.isLocked();
    }

    /** While the client {@linkplain ClientState#isFetching is fetching}, reads keys for its next commands too. */
    public void fetchAhead(ClientState client, Key[] keys, int count, int commands) {
        client.fetched.keepFor(commands);
        // A job that waits only because this node is no replica says nothing against reading the other keys here.
        boolean readsOwnHere = client.hasFetched() && !peers.isReplicaOf(context.ring(), client.fetched.entry(0).key);
        for (int i = 0; i < count; i++) {
            if (readsOwnHere && peers.isReplicaOf(context.ring(), keys[i])) {
                continue;
            }
            // No replica shows a write that is on its way to its leader. An unconfirmed read may be repeated later,
            // and would then show newer data than the read that follows it.
            boolean isBusy = client.pending.hasWrite(keys[i]) || client.pending.hasRead(keys[i]);
            if (!isBusy && client.fetched.find(keys[i]) == null) {
                client.fetched.add(keys[i]).fetchedAhead();
            }
        }
        boolean ignored = ask(client);
    }

    /** Brings what the last run of a placed command has missed; whether there is nothing to wait for. */
    public boolean fetchMissing(ClientState client) {
        Fetched of = client.fetched;
        MemberGathering gathering = of.pendingGathering();
        int number = of.number();
        if (gathering != null) {
            of.verified(false);
            gathering.begin(quorums, client.fetchLevel(), () -> of.number() != number, of::resume);
            return false;
        }
        return switch (of.takeMissing()) {
            case Fetched.Missing.Verification _ -> verify(client);
            case Fetched.Missing.Comparison(FetchedRecord entry) -> compare(of, entry);
            case Fetched.Missing.Copy copy -> copy(of, copy);
            case Fetched.Missing.Deltas(DeltaGathering deltas) -> {
                deltas.begin(quorums, client.recordLevel(), () -> of.number() != number, () -> {
                    of.chains.add(deltas);
                    of.resume();
                });
                yield false;
            }
            case null -> {
                if (of.unaskedCount() == 0) {
                    throw new IllegalStateException("a command waits for nothing");
                }
                memory.addKeys(of, of.unaskedCount());
                yield ask(client);
            }
        };
    }

    /** Has all replicas confirm what this node holds of a key; whether there is nothing to wait for. */
    private boolean compare(Fetched of, FetchedRecord entry) {
        ReadGroup group = new ReadGroup();
        // In a sloppy keyspace ALL means no more than all that can be reached.
        LongPredicate isAway = id -> id != selfId && !peers.reachability().isReachable(id);
        boolean isSame = !peers.anyReplica(context.ring(), entry.key, isAway)
                && quorums.readHere(entry.key, ConsistencyLevel.ALL, probe, group, 0)
                && probe.covers(entry.record());
        entry.compared(isSame);
        if (!isSame || group.isDone()) {
            return true;
        }
        group.whenDone(unlessGone(of, () -> {
            entry.compared(!group.isDoubtful());
            of.resume();
        }));
        return false;
    }

    /** The command keeps its slot's lock, so other changes of the value wait for it. */
    private boolean copy(Fetched of, Fetched.Missing.Copy copy) {
        of.countCopies(1);
        Runnable goOn = unlessGone(of, of::resume);
        boolean isTaken = loop.offload(() -> {
            quorums.copyWaiting(copy.key(), copy.size());
            loop.execute(goOn);
        });
        if (!isTaken) {
            of.countCopies(CriticalSection.REPEATED_MAX);
            loop.execute(goOn);
        }
        return false;
    }

    private Runnable unlessGone(Fetched of, Runnable step) {
        int number = of.number();
        return () -> {
            if (of.number() == number) {
                quorums.beginTurn();
                step.run();
            }
        };
    }

    private boolean askLocked(ClientState client) {
        client.locks.beginTerm(leadership.shards());
        return client.locks.isLacking() || ask(client);
    }

    /** Whether this node leads a key for the command, and its store has every entry of the key's slot. */
    public boolean isCurrent(ClientState client, Key key) {
        Shard shard = client.locks.shard();
        Shards shards = leadership.shards();
        return shard != null
                && client.locks.slot() == key.slot()
                && client.findings().missedPages() == 0
                && shards.of(key) == shard
                && shards.isPlain(key, client.fetchLevel(), false)
                && shards.stamps.of(key) instanceof SlotStamp stamp
                && (stamp.isStill(client.locks.currentBase()) || leadership.has(Flaw.LEADER_READS_ALONE));
    }

    /**
     * Lets a group go on with the jobs of another slot, if that needs no wait: this node leads the slot with the same
     * replicas, trusts its store, and nobody has the lock.
     */
    public boolean moveTo(ClientState client, int slot) {
        HeldLocks held = client.locks;
        Shard before = held.shard();
        Shards shards = leadership.shards();
        Shard shard = before == null || held.slot() < 0 || held.borrowed() != null ? null : shards.beside(before, slot);
        // The tombstones of expired keys are staged last, so they have to be of the group's last slot.
        if (shard == null || !client.fetched.expired.isEmpty() || !locks.tryAcquire(slot)) {
            return false;
        }
        long term = shard.term();
        long base = shards.stamp(shard.id, slot) instanceof SlotStamp stamp ? stamp.currentBase(term) : 0;
        if (base == 0) {
            locks.release(slot);
            return false;
        }
        held.moveTo(new HeldLocks.Led(slot, shard, term, base));
        return true;
    }

    /** No job of the slot that the group has moved to has run after all. */
    public void moveBack(ClientState client) {
        locks.release(client.locks.slot());
        client.locks.moveBack();
        client.fetched.expired.clear();
    }

    /**
     * Reads a record as a single node does, if this node leads the key and trusts its store. Returns false if the
     * record has to be fetched: it is on disk, or large enough to be counted toward the clients' memory.
     */
    public boolean readCurrent(ClientState client, Key key, Record into, ValuePart part) {
        if (!isCurrent(client, key)) {
            return false;
        }
        try {
            boolean isWhole = part == ValuePart.ALL;
            if (quorums.readInSync(key, into, isWhole ? uncounted : part) && !(isWhole && into.isPart())) {
                return true;
            }
        } catch (UncheckedIOException e) {
            // The quorum read meets the damage too, and asks another replica.
        }
        client.fetched.noteColdRead();
        return false;
    }

    /** Whether a key is likely to be {@linkplain #readCurrent read} without a fetch. */
    public boolean seemsCurrent(ClientState client, Key key) {
        return !client.fetched.hasMetColdRead() && isCurrent(client, key);
    }

    /** Takes a record from the store of the key's leader, so that the job need not wait. */
    public boolean readAtLeader(ClientState client, FetchedRecord entry) {
        try {
            if (!isCurrent(client, entry.key) || !quorums.readInSync(entry.key, probe, small) || probe.isPart()) {
                return false;
            }
        } catch (UncheckedIOException e) {
            // The quorum read meets the damage too, and asks another replica.
            return false;
        }
        client.note(selfId, "read here", "the leader is in sync with a majority");
        entry.keepCopy(probe);
        entry.answered(null);
        return true;
    }

    /** Reads the versions of all entries again; whether nothing is left to wait for. */
    private boolean verify(ClientState client) {
        Fetched of = client.fetched;
        int number = of.number();
        of.verified(true);
        of.await();
        for (int i = 0; i < of.count(); i++) {
            FetchedRecord entry = of.entry(i);
            if (entry.hasRecord() && !MemberKeys.isOfTree(entry.key)) {
                of.await();
                quorums.readVersions(entry.key, client.fetchLevel(), loop.nanoTime(), (record, failure) -> {
                    if (of.number() == number) {
                        entry.readAgain(failure != null
                                || !new Digest().set(record).isSameAs(new Digest().set(entry.record())));
                        end(of, entry, null);
                    }
                });
            }
        }
        return of.answered();
    }

    /** Asks for the entries that are new; whether nothing is left to wait for. */
    private boolean ask(ClientState client) {
        Fetched of = client.fetched;
        int first = of.askAll();
        // A command that had to start again gets whole values, and so do the keys that follow the first ones.
        ValuePart wanted = first == 0 && client.findings().retryCount() == 0 ? client.fetched.wanted() : ValuePart.ALL;
        boolean isOfSeveral = of.count() > 1 || client.locks.shard() == null;
        boolean versionsOnly = wanted == ValuePart.NONE && (!client.isLocked() || (client.isLed() && isOfSeveral));
        boolean mayLeave = versionsOnly || (client.isLocked() && wanted != ValuePart.ALL && of.count() == 1);
        long nowNanos = loop.nanoTime();
        // One more than there are, so that none of the answers that come at once is taken for the last.
        of.await();
        for (int i = first; i < of.count(); i++) {
            if ((i - first) % prefetched.length == 0 && of.count() - first > 1) {
                prefetch(of, i);
            }
            FetchedRecord entry = of.entry(i);
            if (entry.isAwaited() && !readAtLeader(client, entry)) {
                of.await();
                boolean isAskedHere =
                        mayLeave ? confirmHeld(client, entry, wanted, versionsOnly) : readSynced(client, entry);
                if (!isAskedHere) {
                    read(client, entry, versionsOnly, nowNanos);
                }
            }
        }
        return of.answered();
    }

    private void prefetch(Fetched of, int first) {
        int count = Math.min(prefetched.length, of.count() - first);
        for (int i = 0; i < count; i++) {
            prefetched[i] = of.entry(first + i).key;
        }
        store.prefetch(prefetched, count, true);
    }

    private boolean readSynced(ClientState client, FetchedRecord entry) {
        int number = client.fetched.number();
        return synced.begin(client, entry.key, record -> {
            if (client.fetched.number() == number && record == null) {
                read(client, entry, false, loop.nanoTime());
            } else if (client.fetched.number() == number && record != null) {
                answered(client, entry, record, null);
            }
        });
    }

    private void read(ClientState client, FetchedRecord entry, boolean versionsOnly, long nowNanos) {
        int number = client.fetched.number();
        ReadListener listener = (record, failure) -> {
            if (client.fetched.number() == number) {
                answered(client, entry, record, failure);
            }
        };
        RequestTrace trace = client.trace();
        ReadListener told = trace == null ? listener : trace.watch(listener);
        try {
            if (versionsOnly) {
                quorums.readVersions(entry.key, client.fetchLevel(), nowNanos, told);
            } else {
                quorums.read(entry.key, client.recordLevel(), nowNanos, told);
            }
        } catch (QuorumException e) {
            answered(client, entry, probe, e.getMessage());
        }
    }

    /**
     * Has other replicas confirm the version of a large value that this node holds. The value stays where it is.
     *
     * @return false, and nothing done, when the record is to be read as any other
     */
    private boolean confirmHeld(ClientState client, FetchedRecord entry, ValuePart wanted, boolean versionsOnly) {
        Key key = entry.key;
        if (context.keepsSiblings.test(key) || client.pending.mayLackWrite(key) || !holdsLarge(key, wanted)) {
            return false;
        }
        ReadGroup group = new ReadGroup();
        if (!quorums.readHere(key, client.fetchLevel(), entry.record(), ValuePart.NONE, group, 0)) {
            return false;
        }
        entry.record().detach();
        client.note(selfId, "have version confirmed", "the value is large, and stays where it is");
        Runnable told = unlessGone(client.fetched, () -> {
            if (group.isDoubtful()) {
                read(client, entry, versionsOnly, loop.nanoTime());
            } else {
                end(client.fetched, entry, null);
            }
        });
        if (group.isDone()) {
            told.run();
        } else {
            group.whenDone(told);
        }
        return true;
    }

    private boolean holdsLarge(Key key, ValuePart wanted) {
        try {
            return quorums.readHeld(key, probe, wanted) && probe.isPart() && probe.wholeValueSize() > LEFT_BYTES_MIN;
        } catch (UncheckedIOException e) {
            // The quorum read meets the damage too, and asks another replica.
            return false;
        }
    }

    private void answered(ClientState client, FetchedRecord entry, Record record, @Nullable String readFailure) {
        Fetched of = client.fetched;
        String failure = readFailure;
        if (failure != null || record.isEmpty()) {
            entry.record().clear();
        } else if (record.size() <= ReadListener.KEPT_BYTES) {
            entry.keepCopy(record);
        } else if (entry.isAhead() && !memory.hasRoomAhead(of, record.size())) {
            failure = memory.skip(entry, record.size());
        } else if (awaitsMemory(client, entry, record.size())) {
            return;
        } else {
            failure = memory.add(of, record.size());
            entry.keep(failure == null ? record : new Record());
        }
        end(of, entry, failure);
    }

    private static void end(Fetched of, FetchedRecord entry, @Nullable String failure) {
        entry.answered(failure);
        if (of.answered()) {
            of.resume();
        }
    }

    /** Whether a large record has to wait for memory that others hold. It is read again when there is some. */
    private boolean awaitsMemory(ClientState client, FetchedRecord entry, int size) {
        Fetched of = client.fetched;
        if (!memory.isToBeAwaited(of, size) || !of.looksForMemory(MEMORY_LOOKS)) {
            return false;
        }
        loop.schedule(
                unlessGone(of, () -> {
                    if (!awaitsMemory(client, entry, size)) {
                        read(client, entry, false, loop.nanoTime());
                    }
                }),
                MEMORY_LOOK_MILLIS);
        return true;
    }

    /** A read has ended. Its records stay for the commands that they were read ahead for. */
    public void leave(ClientState client) {
        client.unplace();
        client.fetched.gatherings.clear();
        client.fetched.chains.clear();
    }

    /** Lets go of the client's records and of its lock. */
    public void release(ClientState client) {
        Fetched of = client.fetched;
        int slot = client.locks.slot();
        // The locks of a led command that has written are with its entry.
        WriteGroup writes = client.isLed() ? null : client.pending.writesInTurn();
        if (slot >= 0 && (client.locks.passesAtOnce() || writes == null || writes.isDone())) {
            if (writes != null && releasedEarly.peekLast() != writes) {
                releasedEarly.add(writes);
            }
            // The next command of the slot finds in this node's store what this one has written.
            locks.release(slot);
        } else if (slot >= 0 && writes != null) {
            writes.whenDone(() -> locks.release(slot));
        }
        for (HeldLocks.Led passed : client.locks.passed()) {
            locks.release(passed.slot());
        }
        LockGrants borrowed = client.locks.borrowed();
        client.locks.handOver();
        if (borrowed != null && writes != null && !writes.isDone()) {
            // The next holder may be on another node.
            writes.whenDone(() -> borrowed.end(LockGrant.Outcome.UNUSED));
        } else if (borrowed != null) {
            borrowed.end(LockGrant.Outcome.UNUSED);
        }
        client.endSuspension();
        if (client.locks.isLacking()) {
            client.findings().awaitLocks();
        }
        client.unplace();
        client.locks.reset(null);
        of.clear();
    }

    public void endTurn() {
        while (!releasedEarly.isEmpty() && releasedEarly.getFirst().isDone()) {
            releasedEarly.remove();
        }
        memory.release();
    }
}
