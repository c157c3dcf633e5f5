package io.ringtail.cluster.fetch;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.ReadListener;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.stamp.Stamp;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.io.UncheckedIOException;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a job from the replicas, and keeps them within the memory of clients. A {@link Fetcher} decides
 * what is to be read. Confined to its event loop.
 */
final class QuorumFetches {
    private static final long NO_TICK = 0;
    private static final int MEMORY_LOOK_MILLIS = 20;
    /** How often a command looks for the memory that its records need, before it is refused: for about two seconds. */
    private static final int MEMORY_LOOKS = 100;
    /** Smaller values are fetched even if the command looks at a part of them only. */
    static final int LEFT_BYTES_MIN = 4096;

    private static final int UNCOUNTED_BYTES_MAX = 256 << 10;

    /** A job may have very many keys, and their records are counted only when they are confirmed. */
    private static final int LOAN_BYTES_MAX = 2 * ReadListener.KEPT_BYTES;

    /** A job with more keys would hold too many values in vain, if it needs only their versions or has no locks yet. */
    private static final int FEW_KEYS = 16;

    /** Larger values are counted toward the clients' memory, which the quorum read does. */
    final ValuePart uncounted = new ValuePart().bytes(0, UNCOUNTED_BYTES_MAX - 1);

    private final ValuePart ofLoan = new ValuePart().bytes(0, LOAN_BYTES_MAX - 1);
    private final RunContext context;
    private final Peers peers;
    private final FetchedMemory memory;
    private final BiPredicate<ClientState, FetchedRecord> readAtLeader;
    private final long selfId;
    private final Quorums quorums;
    private final Loop loop;
    private final Record probe = new Record();
    private final Key[] prefetched = new Key[ReplicaData.PREFETCH_MAX];

    QuorumFetches(
            RunContext context,
            Peers peers,
            FetchedMemory memory,
            BiPredicate<ClientState, FetchedRecord> readAtLeader) {
        this.context = context;

        this.peers = peers;
        this.memory = memory;
        this.readAtLeader = readAtLeader;
        selfId = peers.selfId();
        quorums = peers.quorums();
        loop = peers.loop();
    }

    /** Has all replicas confirm what this node holds of a key; whether there is nothing to wait for. */
    boolean compare(Fetched of, FetchedRecord entry) {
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

    /** Reads the versions of all entries again; whether nothing is left to wait for. */
    boolean verify(ClientState client) {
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
    boolean ask(ClientState client) {
        Fetched of = client.fetched;
        int first = of.askAll();
        // A command that had to start again gets whole values, and so do the keys that follow the first ones.
        ValuePart wanted = first == 0 && client.findings().retryCount() == 0 ? client.fetched.wanted() : ValuePart.ALL;
        boolean isOfSeveral = of.count() > 1 || client.locks.shard() == null;
        boolean versionsOnly = wanted == ValuePart.NONE && (!client.isLocked() || (client.isLed() && isOfSeveral));
        boolean mayLeave = versionsOnly || (client.isLocked() && wanted != ValuePart.ALL && of.count() == 1);
        long nowNanos = loop.nanoTime();
        boolean seeksMoment = first == 0 && of.count() > 1 && !client.intent.writes();
        long tick = seeksMoment ? peers.local().stamps.tick() : NO_TICK;
        // One more than there are, so that none of the answers that come at once is taken for the last.
        of.await();
        for (int i = first; i < of.count(); i++) {
            if ((i - first) % prefetched.length == 0 && of.count() - first > 1) {
                prefetch(of, i);
            }
            FetchedRecord entry = of.entry(i);
            if (entry.isAwaited() && !readAtLeader.test(client, entry)) {
                of.await();
                boolean isAskedHere =
                        mayLeave ? confirmHeld(client, entry, wanted, versionsOnly) : readSynced(client, entry, tick);
                if (!isAskedHere && ((versionsOnly && of.count() > FEW_KEYS) || !readUnderLoan(client, entry))) {
                    read(new Answer(client, entry, seeksMoment), versionsOnly, nowNanos);
                }
            }
        }
        return of.answered();
    }

    Runnable unlessGone(Fetched of, Runnable step) {
        int number = of.number();
        return () -> {
            if (of.number() == number) {
                quorums.beginTurn();
                step.run();
            }
        };
    }

    private void prefetch(Fetched of, int first) {
        int count = Math.min(prefetched.length, of.count() - first);
        for (int i = 0; i < count; i++) {
            prefetched[i] = of.entry(first + i).key;
        }
        context.session.prefetch(prefetched, count, true);
    }

    /**
     * Fetches the record of a read from this node's own store, also from its disk, if its slot is in sync. Another
     * replica confirms the stamp, and does not have to read its disk too. Returns false, with nothing done, if the
     * record has to be read at a quorum.
     */
    private boolean readSynced(ClientState client, FetchedRecord entry, long tick) {
        Key key = entry.key;
        Shards shards = peers.local().shards();
        boolean isInSync = client.reply.mayBeShown()
                && !client.intent.writes()
                && client.trace() == null
                && !client.pending.mayLackWrite(key)
                && shards.isPlain(key, client.recordLevel(), false)
                && peers.isReplicaOf(shards.ring, key)
                && shards.stamps.of(key) instanceof SlotStamp stamp
                && stamp.readableCount() != SlotStamp.NOT_IN_SYNC;
        if (!isInSync) {
            return false;
        }
        int number = client.fetched.number();
        // It is given null if the record has to be read at a quorum after all.
        Consumer<@Nullable Record> told = record -> {
            if (client.fetched.number() == number && record == null) {
                read(client, entry, false);
            } else if (client.fetched.number() == number && record != null) {
                if (tick != NO_TICK && peers.local().stamps.isUnchangedSince(key, tick)) {
                    entry.foundUnchanged();
                }
                answered(client, entry, record, null);
            }
        };
        if (tryReadSynced(client, key, uncounted, new ReadGroup()) instanceof SyncedRead read) {
            read.whenDone(told);
            return true;
        }
        Key own = new Key().setEncoded(key.bytes(), 0, key.size());
        return loop.offload(() -> {
            quorums.loadWaiting(own, uncounted);
            loop.execute(() -> {
                quorums.beginTurn();
                if (tryReadSynced(client, own, uncounted, new ReadGroup()) instanceof SyncedRead read) {
                    read.whenDone(told);
                } else {
                    told.accept(null);
                }
            });
        });
    }

    /**
     * Reads the few records of a job that is asking for its locks, so that locks and confirmations share one round
     * trip. {@link #readUnderLoan} keeps the records of slots that have not changed when the locks are there.
     */
    void readBeforeLoan(ClientState client) {
        Fetched of = client.fetched;
        for (int i = 0; of.count() <= FEW_KEYS && i < of.count(); i++) {
            FetchedRecord entry = of.entry(i);
            Stamp stamp = mayReadForLoan(client, entry.key) ? stampOf(entry.key) : Stamp.NONE;
            if (!stamp.isNone()
                    && tryReadSynced(client, entry.key, ofLoan, ReadGroup.beforeLock()) instanceof SyncedRead read) {
                entry.keepEarlyRead(new SyncedRead.Early(read, stamp));
            }
        }
    }

    /**
     * {@link #readSynced} for a job that has borrowed the lock, and a small record in memory. Nobody else proposes for
     * the slot meanwhile, so the confirmed stamp holds for the elements of the key too.
     */
    private boolean readUnderLoan(ClientState client, FetchedRecord entry) {
        Key key = entry.key;
        if (!(client.locks.borrowed() instanceof LockGrants borrowed)
                || !borrowed.isInSync(key, peers.local().shards())
                || !mayReadForLoan(client, key)) {
            return false;
        }
        SyncedRead early = takeEarlyRead(entry);
        SyncedRead read = early != null ? early : tryReadSynced(client, key, ofLoan, new ReadGroup());
        if (read == null) {
            return false;
        }
        int number = client.fetched.number();
        read.whenDone(record -> {
            if (client.fetched.number() != number) {
                return;
            }
            if (record != null) {
                if (read.confirmation().isByStamps() && !key.hasSubkey()) {
                    borrowed.confirm(key);
                }
                answered(client, entry, record, null);
            } else if (early == null || !readUnderLoan(client, entry)) {
                read(client, entry, false);
            }
        });
        return true;
    }

    /** Returns null if the job has not read the record before, or if the slot has changed since. */
    private @Nullable SyncedRead takeEarlyRead(FetchedRecord entry) {
        return entry.takeEarlyRead() instanceof SyncedRead.Early(SyncedRead read, Stamp stamp)
                        && (stamp.equals(stampOf(entry.key)) || peers.local().has(Flaw.READ_BEFORE_LOAN_KEPT))
                ? read
                : null;
    }

    private boolean mayReadForLoan(ClientState client, Key key) {
        return client.trace() == null
                && client.findings().missedPages() == 0
                && !client.pending.mayLackWrite(key)
                && peers.local().shards().ignoresWeakWrites(key, client.fetchLevel(), false);
    }

    private Stamp stampOf(Key key) {
        return peers.local().shards().stamps.of(key) instanceof SlotStamp slot ? slot.current() : Stamp.NONE;
    }

    /** Returns null if the record is not at hand, or nobody can confirm it. */
    private @Nullable SyncedRead tryReadSynced(ClientState client, Key key, ValuePart most, ReadGroup group) {
        Record record = new Record();
        try {
            boolean isAsked = quorums.readHere(key, client.recordLevel(), record, most, group, 0)
                    && !record.isPart()
                    && (most != ofLoan || record.size() <= LOAN_BYTES_MAX)
                    && !group.isDone();
            return isAsked ? new SyncedRead(record, group) : null;
        } catch (UncheckedIOException e) {
            // The quorum read meets the damage too, and asks another replica.
            return null;
        }
    }

    private void read(ClientState client, FetchedRecord entry, boolean versionsOnly) {
        read(new Answer(client, entry, false), versionsOnly, loop.nanoTime());
    }

    /** Takes the answer of a quorum read, unless its job has gone on. */
    private final class Answer implements ReadListener {
        private final ClientState client;
        private final FetchedRecord entry;
        private final boolean seeksMoment;
        private final int number;

        Answer(ClientState client, FetchedRecord entry, boolean seeksMoment) {
            this.client = client;
            this.entry = entry;
            this.seeksMoment = seeksMoment;
            number = client.fetched.number();
        }

        @Override
        public boolean asksIfUnchanged() {
            return seeksMoment;
        }

        @Override
        public void unchanged() {
            if (client.fetched.number() == number) {
                entry.foundUnchanged();
            }
        }

        @Override
        public void read(Record record, @Nullable String failure) {
            if (client.fetched.number() == number) {
                answered(client, entry, record, failure);
            }
        }
    }

    private void read(Answer listener, boolean versionsOnly, long nowNanos) {
        ClientState client = listener.client;
        FetchedRecord entry = listener.entry;
        entry.asked();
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
                read(client, entry, versionsOnly);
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

    boolean holdsLarge(Key key, ValuePart wanted) {
        return readInSync(key, probe, wanted) && probe.isPart() && probe.wholeValueSize() > LEFT_BYTES_MIN;
    }

    boolean readInSync(Key key, Record into, ValuePart part) {
        try {
            return quorums.readInSync(key, into, part);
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
                        read(client, entry, false);
                    }
                }),
                MEMORY_LOOK_MILLIS);
        return true;
    }
}
