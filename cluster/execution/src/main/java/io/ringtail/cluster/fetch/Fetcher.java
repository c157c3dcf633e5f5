package io.ringtail.cluster.fetch;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.cluster.view.CriticalSection;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Brings a command on an event loop what it needs while it waits: its slot's lock, records read at a quorum, elements
 * of large collections, a copy of a large value. Confined to the loop.
 */
public final class Fetcher {

    public final LeaderLocks leaderLocks;

    /** Writes whose slot was let go of before they had their quorums, the oldest first. */
    private final ArrayDeque<WriteGroup> releasedEarly = new ArrayDeque<>();

    private final RunContext context;
    private final long selfId;
    private final Quorums quorums;
    private final SlotLocks locks;
    private final LocalShards local;
    private final ValuePart small = new ValuePart().bytes(0, QuorumFetches.LEFT_BYTES_MIN - 1);
    private final Loop loop;
    private final FetchedMemory memory;
    private final QuorumFetches fetches;
    private final ReplicaData data;
    private final Record probe = new Record();

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int prefetched;

    public Fetcher(RunContext context, Peers peers) {
        this.context = context;
        this.selfId = peers.selfId();
        this.quorums = peers.quorums();
        this.locks = peers.local().locks;
        this.local = peers.local();
        this.loop = peers.loop();
        this.data = peers.leaders().at.data;
        this.leaderLocks = new LeaderLocks(peers);
        this.memory = new FetchedMemory(quorums.memory());
        this.fetches = new QuorumFetches(context, peers, memory, this::readAtLeader);
    }

    /** Brings this node's records of some keys closer to the processor, and their stamps. */
    public void prefetch(Key[] keys, int count) {
        data.prefetch(keys, count, true);
        prefetched = local.stamps.layout().prefetch(keys, count);
    }

    /** Whether the collection at a key may have elements with records of their own, by what this node holds. */
    public boolean seemsLarge(Key key) {
        return !quorums.readInSync(key, probe, ValuePart.NONE) || probe.hasElementsOutside();
    }

    /** Whether a key has a large value, by what this node holds. */
    public boolean holdsLargeValue(Key key) {
        return fetches.holdsLarge(key, small);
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
        client.locks.reset(client.isLed() ? local.shards().of(keys[0]) : null);
        boolean hasLock = slot < 0 || lock(client, slot);
        if (hasLock) {
            client.locks.beginTerm(local);
        }
        return begin(client, keys, count, hasLock);
    }

    /** {@link #fetch} under the locks of all keys, for a job whose slots this node leads. */
    public boolean fetchTied(ClientState client, Key[] keys, int count, Runnable resume) {
        place(client, count, resume);
        client.locks.reset(null);
        boolean hasLocks = leaderLocks.lockAll(client, Arrays.asList(keys).subList(0, count), () -> {
            if (client.locks.isLacking() || fetches.ask(client)) {
                resume.run();
            }
        });
        return begin(client, keys, count, hasLocks);
    }

    private boolean begin(ClientState client, Key[] keys, int count, boolean hasLock) {
        // A leader that trusts its store reads each key when the job comes to it.
        if (hasLock && client.trace() == null && areCurrent(client, keys, count)) {
            return true;
        }
        add(client.fetched, keys, count);
        return hasLock && (client.locks.isLacking() || fetches.ask(client));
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
        boolean reads = !client.findings().has(Finding.BLIND) || client.ledReadLevel() != null;
        place(client, count, resume);
        add(client.fetched, keys, reads ? count : 0);
        client.locks.reset(null);
        // A job that has been refused a lock waits for another holder, which will change the slot.
        if (client.isLed() && !client.findings().has(Finding.AWAITS_LOCKS)) {
            fetches.readBeforeLoan(client);
        }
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
        // A job that waits only because this node is no replica says nothing against reading the other keys here. And
        // one that waits for this node's own key says nothing against forwarding the other reads.
        boolean waitsForOwn = !client.hasFetched() || context.isReplicaOf(client.fetched.entry(0).key);
        for (int i = 0; i < count; i++) {
            if (context.isReplicaOf(keys[i]) != waitsForOwn) {
                continue;
            }
            // No replica shows a write that is on its way to its leader. An unconfirmed read may be repeated later,
            // and would then show newer data than the read that follows it.
            boolean isBusy = client.pending.hasWrite(keys[i]) || client.pending.hasRead(keys[i]);
            if (!isBusy && client.fetched.find(keys[i]) == null && !(waitsForOwn && isReadHere(client, keys[i]))) {
                client.fetched.add(keys[i]).fetchedAhead();
            }
        }
        boolean ignored = fetches.ask(client);
    }

    /**
     * Whether a later read will probably show this node's own record. A read that has one fetched record has to fetch
     * its others too, and fetches ahead again. So one doubt would send all later reads of a pipeline to a quorum.
     */
    private boolean isReadHere(ClientState client, Key key) {
        Shards shards = local.shards();
        return client.reply.mayBeShown()
                && shards.isPlain(key, client.fetchLevel(), false)
                && shards.stamps.of(key) instanceof SlotStamp stamp
                && stamp.readableCount() != SlotStamp.NOT_IN_SYNC
                && fetches.readInSync(key, probe, ValuePart.NONE);
    }

    /** Brings what the last run of a placed command has missed; whether there is nothing to wait for. */
    public boolean fetchMissing(ClientState client) {
        Fetched of = client.fetched;
        MemberGathering gathering = of.pendingGathering();
        int number = of.number();
        if (gathering != null) {
            of.verified(false);
            gathering.walk(gathering.start(), quorums, client.fetchLevel(), () -> of.number() != number, of::resume);
            return false;
        }
        return switch (of.takeMissing()) {
            case Fetched.Missing.Verification _ -> fetches.verify(client);
            case Fetched.Missing.Comparison(FetchedRecord entry) -> fetches.compare(of, entry);
            case Fetched.Missing.Copy copy -> copy(of, copy);
            case Fetched.Missing.Deltas(DeltaGathering deltas) -> {
                deltas.gather(quorums, client.recordLevel(), () -> of.number() != number, () -> {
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
                yield fetches.ask(client);
            }
        };
    }

    /** The command keeps its slot's lock, so other changes of the value wait for it. */
    private boolean copy(Fetched of, Fetched.Missing.Copy copy) {
        of.countCopies(1);
        Runnable goOn = fetches.unlessGone(of, of::resume);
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

    private boolean askLocked(ClientState client) {
        client.locks.beginTerm(local);
        return client.locks.isLacking() || fetches.ask(client);
    }

    /** Whether the command has the lock of a key, and this node's store has every entry of the key's slot. */
    public boolean isCurrent(ClientState client, Key key) {
        Shards shards = local.shards();
        if (client.findings().missedPages() > 0) {
            return false;
        }
        if (client.locks.slot() == key.slot() && client.locks.shard() == shards.of(key)) {
            return isStillCurrent(client, key, client.locks.currentBase());
        }
        if (client.locks.tied(key.slot()) instanceof HeldLocks.Led lock && lock.shard() == shards.of(key)) {
            return isStillCurrent(client, key, lock.currentBase());
        }
        return client.locks.borrowed() instanceof LockGrants borrowed && borrowed.isCurrent(key, shards);
    }

    private boolean isStillCurrent(ClientState client, Key key, long currentBase) {
        Shards shards = local.shards();
        return shards.letsLeaderReadAlone(key, client.fetchLevel())
                && shards.stamps.of(key) instanceof SlotStamp stamp
                && (stamp.isStill(currentBase) || local.has(Flaw.LEADER_READS_ALONE));
    }

    /**
     * Reads a record as a single node does, if the store {@linkplain #isCurrent is current}. Returns false if the
     * record has to be fetched: it is on disk, or large enough to be counted toward the clients' memory.
     */
    public boolean readCurrent(ClientState client, Key key, Record into, ValuePart part) {
        if (!isCurrent(client, key)) {
            return false;
        }
        boolean isWhole = part == ValuePart.ALL;
        if (fetches.readInSync(key, into, isWhole ? fetches.uncounted : part) && !(isWhole && into.isPart())) {
            return true;
        }
        client.fetched.noteColdRead();
        return false;
    }

    /** Whether a key is likely to be {@linkplain #readCurrent read} without a fetch. */
    public boolean seemsCurrent(ClientState client, Key key) {
        return !client.fetched.hasMetColdRead() && isCurrent(client, key);
    }

    /** Takes a record from a store that {@linkplain #isCurrent is current}, so that the job need not wait. */
    public boolean readAtLeader(ClientState client, FetchedRecord entry) {
        if (!isCurrent(client, entry.key) || !fetches.readInSync(entry.key, probe, small) || probe.isPart()) {
            return false;
        }
        client.note(selfId, "read here", "the leader is in sync with a majority");
        entry.keepCopy(probe);
        entry.answered(null);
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
        if (client.locks.primary.isMoving(local)) {
            client.locks.keepUntilWritten();
        }
        if (slot >= 0 && (client.locks.passesAtOnce() || writes == null || writes.isDone())) {
            if (writes != null && releasedEarly.peekLast() != writes) {
                releasedEarly.add(writes);
                client.locks.primary.keepLeadFor(writes);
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
            client.findings().note(Finding.AWAITS_LOCKS);
        }
        client.unplace();
        client.locks.reset(null);
        client.locks.primary.want(null);
        of.clear();
    }

    public void endTurn() {
        while (!releasedEarly.isEmpty() && releasedEarly.getFirst().isDone()) {
            releasedEarly.remove();
        }
        memory.release();
    }
}
