package io.ringtail.cluster.execution;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.Reachability;
import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.ReadListener;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop's way to the data of a cluster. As long as this node is the only one it is a {@link LocalSession} and
 * nothing more; with others, reads come from what was {@linkplain #fetch fetched} at a quorum, and writes go to all
 * replicas.
 *
 * <p>Long because each of its methods is done in two ways, alone and with others, that are to be seen side by side.
 *
 * <p>Confined to its loop.
 */
public final class ClusterSession implements DataSession {
    private static final int MANY_WRITES = 1024;
    /** Elements that a command that only reads gathers here: for more it goes to a worker, which reads page after page. */
    private static final int GATHERED_UNLOCKED_MAX = 1024;

    private static final int MEMORY_LOOK_MILLIS = 20;
    /** How often a command looks for the memory that its records need, before it is refused: for about two seconds. */
    private static final int MEMORY_LOOKS = 100;
    private static final byte[] UNKNOWN_OUTCOME = "-TIMEOUT ".getBytes(StandardCharsets.US_ASCII);

    private final Self self;
    private final long selfId;
    private final Forwarding forwarding;
    private final ReplicaWaits waits;
    private final LocalSession local;
    private final Quorums quorums;
    private final RingView ringView;
    private final Reachability reachability;
    private final SlotLocks locks;
    private final NodeClock clock;
    private final Loop loop;
    private final long actor;
    private final Record outgoing = new Record();
    private final Record probe = new Record();
    private final ValuePatch patch = new ValuePatch();
    private final SiblingWriter siblings;
    private final CollectionWriter collections;
    private final FetchedPlace fetchedPlace = new FetchedPlace();
    private final Key[] prefetched = new Key[PREFETCH_MAX];
    private CommandContext context = new CommandContext();
    private final FetchedMemory fetchedMemory;
    /** Clients that have changed something in this turn. */
    private final List<CommandContext> changed = new ArrayList<>();

    private Ring ring;
    private boolean distributed;
    /** As the command began: it can begin again as long as it has written nothing. */
    private long writesBefore;
    /** Keys that the command is going to write. */
    private int checkedInCommand;
    private boolean admitted;

    /**
     * Who this node is.
     *
     * @param actor of the versions made here
     * @param refusal why it serves no data, being no member, as an error reply; null when it does
     * @param needs why what some version of the protocol between nodes has brought cannot be written, as some member could
     *     not read it; null when it can
     */
    public record Self(long id, long actor, Supplier<@Nullable String> refusal, IntFunction<@Nullable String> needs) {}

    public ClusterSession(
            Self self,
            LocalCoordinator local,
            Quorums quorums,
            RingView ringView,
            Reachability reachability,
            SlotLocks locks,
            NodeClock clock,
            Loop loop,
            Forwarding forwarding) {
        this.self = self;
        this.selfId = self.id();
        this.actor = self.actor();
        this.local = local.localSession(false, loop::pause);
        this.siblings = local.siblingWriter();
        this.collections = local.collectionWriter();
        this.forwarding = forwarding;
        this.waits = new ReplicaWaits(self.id(), quorums, ringView, loop, forwarding, this.local::durablePosition);
        this.quorums = quorums;
        this.fetchedMemory = new FetchedMemory(quorums.memory());
        this.ringView = ringView;
        this.reachability = reachability;
        this.locks = locks;
        this.clock = clock;
        this.loop = loop;
        this.ring = ringView.ring();
    }

    @Override
    public boolean begin(CommandContext of) {
        context = of;
        checkedInCommand = 0;
        writesBefore = of.writesBegun;
        String refusal = self.refusal.get();
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
        ring = ringView.ring();
        distributed = !ring.isAlone();
        of.synced.begins();
        return distributed;
    }

    @Override
    public boolean forward(long memberId, byte[] bytes, int offset, int size, ForwardListener listener) {
        CommandContext of = context;
        RequestTrace trace = of.trace();
        if (trace != null) {
            trace.note(memberId, "forward", "it carries out what reads and then writes this key");
        }
        int copies = of.forwardedCopies;
        if (of.copies.clientName == 0) {
            of.copies.clientName = forwarding.newClientName();
        }
        return forwarding.forward(memberId, of.copies.clientName, bytes, offset, size, new ForwardListener() {
            @Override
            public void replied(byte[] array, int at, int count) {
                // A command that failed has written nothing, unless it says that it does not know.
                if (!startsWith(array, at, count, UNKNOWN_OUTCOME)) {
                    of.copies.carriedBy(memberId, copies);
                }
                of.synced.changedElsewhere();
                listener.replied(array, at, count);
            }

            @Override
            public void failed(String error) {
                listener.failed(error);
            }
        });
    }

    private static boolean startsWith(byte[] array, int offset, int size, byte[] prefix) {
        return size >= prefix.length
                && Arrays.equals(array, offset, offset + prefix.length, prefix, 0, prefix.length);
    }

    // ---- before a command: where it runs, and what it needs

    /** The member that carries out commands which read and then write this key: 0 when it is this node. */
    @Override
    public long primary(Key key) {
        Ring ring = ringView.ring();
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        int[] preference = replicas.preference();
        // Whoever stands in does not hold what it writes, and could not tell which of its own writes of the key it has
        // seen.
        int listed = keyspace.sloppy() && !keyspace.keepsSiblings() && !context.changesSets() ? preference.length : replicas.count();
        ConsistencyLevel asked = context.writeLevel();
        ConsistencyLevel level = asked == null ? keyspace.writeLevel() : asked;
        // What need not wait for another data center is not carried out there.
        boolean stays = level.scope() == ConsistencyLevel.Scope.LOCAL && ring.datacenters().areSeveral();
        int here = stays ? ring.datacenterOf(selfId) : 0;
        for (int i = 0; i < listed; i++) {
            if (stays && ring.datacenters().of(preference[i]) != here) {
                continue;
            }
            long memberId = ring.topology().members().get(preference[i]).id();
            if (memberId == selfId) {
                return 0;
            }
            if (reachability.isReachable(memberId)) {
                context.forwardedCopies = quorums.quorumOfWrite(key, context.writeLevel());
                return memberId;
            }
        }
        throw new QuorumException(stays
                ? "NOREPLICAS none of the key's replicas in data center '" + ring.datacenters().name(here) + "' can be reached, if it has any"
                : "NOREPLICAS none of the key's " + listed + " replicas can be reached");
    }

    @Override
    public boolean fetch(Key[] keys, int count, int slot, Runnable resume) {
        CommandContext of = context;
        String refusal = fetchedMemory.addKeys(of, count);
        if (refusal != null) {
            of.failure = refusal;
            return true;
        }
        of.resume = resume;
        for (int i = 0; i < count; i++) {
            int ignored = of.add(keys[i]);
        }
        // Those that are read ahead are looked for before they are added.
        of.distinct = of.count == 1;
        if (slot < 0) {
            boolean isDone = fetchFrom(of, 0);
            of.wantsVersions = false;
            return isDone;
        }
        of.isHeldHere = true;
        int number = of.fetchNumber;
        switch (locks.acquire(slot, loop, () -> {
            if (of.fetchNumber != number) {
                // The client is gone.
                locks.release(slot);
                return;
            }
            of.lockedSlot = slot;
            if (fetchFrom(of, 0)) {
                resume.run();
            }
        })) {
            case NOW -> of.lockedSlot = slot;
            case LATER -> {
                RequestTrace trace = of.trace();
                if (trace != null) {
                    trace.note(selfId, "wait for slot", "another command has it");
                }
                return false;
            }
            case REFUSED -> {
                of.failure = "ERR too many commands wait for the slot of this key";
                return true;
            }
        }
        return fetchFrom(of, 0);
    }

    @Override
    public void fetchAlso(Key[] keys, int count) {
        CommandContext of = context;
        if (!of.isFetching()) {
            return;
        }
        int first = of.count;
        for (int i = 0; i < count; i++) {
            if (of.find(keys[i]) < 0) {
                int ignored = of.add(keys[i]);
            }
        }
        boolean ignored = fetchFrom(of, first);
    }

    /** Reads everything that was added from index {@code first} on; true when nothing is left to wait for. */
    private boolean fetchFrom(CommandContext of, int first) {
        int count = of.count;
        // One more than there are, so that none of the answers that come at once is taken for the last.
        of.outstanding += count - first + 1;
        long nowNanos = loop.nanoTime();
        for (int i = first; i < count; i++) {
            if ((i - first) % PREFETCH_MAX == 0 && count - first > 1) {
                int ahead = Math.min(PREFETCH_MAX, count - i);
                System.arraycopy(of.keys, i, prefetched, 0, ahead);
                local.prefetch(prefetched, ahead);
            }
            int index = i;
            try {
                ReadListener listener = fetching(of, index);
                if (!confirmHeld(of, index, listener)) {
                    readAtQuorum(of, index, of.leavesValues(), nowNanos, listener);
                }
            } catch (QuorumException e) {
                of.present[index] = true;
                of.failures[index] = e.getMessage();
                of.outstanding--;
            }
        }
        return --of.outstanding == 0;
    }

    private ReadListener fetching(CommandContext of, int index) {
        int number = of.fetchNumber;
        return (record, failure) -> {
            if (of.fetchNumber == number) {
                fetched(of, index, record, failure);
            }
        };
    }

    private void readAtQuorum(CommandContext of, int index, boolean leavesValue, long nowNanos, ReadListener listener) {
        RequestTrace trace = of.trace();
        ReadListener told = trace == null ? listener : trace.watch(listener);
        if (leavesValue) {
            quorums.readVersions(of.keys[index], of.readLevel(), nowNanos, told);
        } else {
            quorums.read(of.keys[index], of.readLevel(), nowNanos, told);
        }
    }

    /**
     * Has other replicas confirm the version of a large value that this node holds, for a command that looks at a part
     * of it and goes on to change some: the value stays where it is.
     *
     * @return false, and nothing done, when the record is to be read as any other
     */
    private boolean confirmHeld(CommandContext of, int index, ReadListener listener) {
        Key key = of.keys[index];
        if (!of.mayLeaveValue()
                || keepsSiblings(key)
                || of.mayLackWrite(key)
                || !quorums.readHeld(key, probe, of.wantsVersions ? ValuePart.NONE : ValuePart.WARM)
                || !probe.isPart()) {
            return false;
        }
        Record held = new Record();
        ReadGroup group = new ReadGroup();
        if (!quorums.readHere(key, of.readLevel(), held, ValuePart.NONE, group, 0)) {
            return false;
        }
        RequestTrace trace = of.trace();
        if (trace != null) {
            trace.note(selfId, "have version confirmed", "the value is large, and stays where it is");
        }
        int number = of.fetchNumber;
        boolean leavesValue = of.leavesValues();
        Runnable told = () -> {
            if (of.fetchNumber != number) {
                return;
            }
            if (!group.isDoubtful()) {
                of.places[index] = CommandContext.CONFIRMED;
                listener.read(held, null);
                return;
            }
            try {
                readAtQuorum(of, index, leavesValue, loop.nanoTime(), listener);
            } catch (QuorumException e) {
                listener.read(held, e.getMessage());
            }
        };
        if (group.isDone()) {
            told.run();
        } else {
            group.whenDone(told);
        }
        return true;
    }

    /** Reads a large record again once there is memory for it. */
    private void awaitMemory(CommandContext of, int index, int size) {
        int number = of.fetchNumber;
        of.memoryLooks++;
        loop.schedule(
                () -> {
                    if (of.fetchNumber != number) {
                        return;
                    }
                    if (of.memoryLooks < MEMORY_LOOKS && fetchedMemory.isToBeAwaited(of, size)) {
                        awaitMemory(of, index, size);
                        return;
                    }
                    quorums.beginTurn();
                    try {
                        readAtQuorum(of, index, false, loop.nanoTime(), fetching(of, index));
                    } catch (QuorumException e) {
                        fetched(of, index, probe.clear(), e.getMessage());
                    }
                },
                MEMORY_LOOK_MILLIS);
    }

    private void fetched(CommandContext of, int index, Record record, @Nullable String failure) {
        int bytes = failure == null ? record.size() : 0;
        if (bytes > ReadListener.KEPT_BYTES && of.memoryLooks < MEMORY_LOOKS && fetchedMemory.isToBeAwaited(of, bytes)) {
            awaitMemory(of, index, bytes);
            return;
        }
        of.present[index] = true;
        of.failures[index] = failure;
        if (failure == null) {
            int size = record.size();
            if (record.isEmpty()) {
                of.records[index].clear();
            } else if (size > ReadListener.KEPT_BYTES) {
                of.failures[index] = fetchedMemory.add(of, size);
                of.records[index] = of.failures[index] == null ? record : new Record();
            } else {
                of.records[index].copyOf(record);
            }
        }
        Runnable resume = of.resume;
        if (--of.outstanding == 0 && resume != null) {
            resume.run();
        }
    }

    @Override
    public void forget() {
        context.clear();
    }

    @Override
    public void finish() {
        CommandContext of = context;
        int slot = of.lockedSlot;
        if (slot >= 0) {
            of.lockedSlot = -1;
            WriteGroup group = of.group;
            if (of.isHeldHere || group == null || group.isDone()) {
                // This node has what was written, under the version it keeps, and whoever reads here next reads it here
                // too.
                locks.release(slot);
            } else {
                group.whenDone(() -> locks.release(slot));
            }
        }
        of.clear();
    }

    /** Lets go of everything of a client that is gone. */
    @Override
    public void abandon(CommandContext gone) {
        int slot = gone.lockedSlot;
        gone.lockedSlot = -1;
        gone.awaited = false;
        gone.endWait();
        gone.clear();
        if (slot >= 0) {
            locks.release(slot);
        }
    }

    @Override
    public int awaitReplicas(long wanted, long timeoutMillis, Runnable resume) {
        return waits.awaitReplicas(context, wanted, timeoutMillis, resume);
    }

    @Override
    public SyncedCopies awaitSynced(boolean here, long wanted, long timeoutMillis, Runnable resume) {
        return waits.awaitSynced(context, here, wanted, timeoutMillis, resume);
    }

    @Override
    public void checkWritable(Key key) {
        quorums.checkWritable(key, context.writeLevel());
        if (++checkedInCommand % MANY_WRITES == 0) {
            quorums.checkRoomForWrites(checkedInCommand);
        }
    }

    @Override
    public boolean isCongested() {
        return quorums.isCongested();
    }

    // ---- the data

    @Override
    public boolean isDistributed() {
        return distributed;
    }

    @Override
    public long nowMillis() {
        return local.nowMillis();
    }

    @Override
    public void prefetch(Key[] keys, int count) {
        // What has been fetched is not looked for here.
        if (!context.hasFetched()) {
            local.prefetch(keys, count);
        }
    }

    @Override
    public boolean read(Key key, Record into) {
        return read(key, into, ValuePart.ALL);
    }

    @Override
    public boolean read(Key key, Record into, ValuePart part) {
        if (!distributed) {
            return local.read(key, into, part);
        }
        boolean live = readRecord(key, into, part);
        return live && into.showsCollection() && !into.isSurelyFilled()
                ? !gather(key, into, ThreadLocalRandom.current().nextLong(), 1, false).isEmpty()
                : live;
    }

    @Override
    public List<byte[]> gather(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        if (!distributed) {
            return local.gather(key, header, fromHash, wanted, toChange);
        }
        if (!header.hasElementsOutside()) {
            return NameWalk.ofHeld(key, header, 0, nowMillis()).some(fromHash, wanted);
        }
        return withHeld(gatherOutside(key, header, fromHash, wanted, toChange), key, header, fromHash, wanted);
    }

    /** Adds those elements that the header holds, beside others: two have changed the collection at the same time. */
    private List<byte[]> withHeld(List<byte[]> outside, Key key, Record header, long fromHash, int wanted) {
        byte[][] held = NameWalk.ofHeld(key, header, 0, nowMillis()).names();
        if (held.length == 0) {
            return outside;
        }
        TreeSet<byte[]> all = new TreeSet<>(KnownMembers::compare);
        all.addAll(outside);
        all.addAll(List.of(held));
        return KnownMembers.from(all.toArray(byte[][]::new), fromHash, wanted);
    }

    private List<byte[]> gatherOutside(Key key, Record header, long fromHash, int wanted, boolean toChange) {
        CommandContext of = context;
        if (wanted > GATHERED_UNLOCKED_MAX && !of.isLocked() && !of.staysOnLoop()) {
            // A worker does not have to have them all in memory.
            throw ColdReadException.INSTANCE;
        }
        if (wanted == 1 && gathersHereOnly() && of.gatheredToChange(key) != null) {
            // The transaction may have removed some of the members since.
            byte[] member = of.memberOf(key, header, nowMillis());
            return member == null ? List.of() : List.of(member);
        }
        for (MemberGathering gathering : of.gatherings) {
            if (gathering.isDone() && gathering.isOf(key, wanted, toChange)) {
                return gathering.members();
            }
        }
        if (gathersHereOnly()) {
            // Nobody else can be asked any more. This node is one of the set's replicas.
            return local.gather(key, header, fromHash, wanted, toChange);
        }
        of.gatherings.add(new MemberGathering(key, header, fromHash, wanted, toChange));
        throw NotFetchedException.INSTANCE;
    }

    @Override
    public PausingCursor members(Key key, Record header, long fromHash) {
        if (!distributed) {
            return local.members(key, header, fromHash);
        }
        CollectionType type = header.collectionType();
        if (type == null || !header.hasElementsOutside()) {
            return NameWalk.ofHeld(key, header, fromHash, nowMillis());
        }
        byte[][] names = KnownMembers.sorted(gather(key, header, 0, Integer.MAX_VALUE, false));
        return new NameWalk(key, type, names, null, fromHash);
    }

    @Override
    public long countMembers(Key key, Record header) {
        return distributed ? gather(key, header, 0, Integer.MAX_VALUE, false).size() : local.countMembers(key, header);
    }

    @Override
    public boolean hasElementsOutside(Key key) {
        return !distributed || !quorums.readHeld(key, probe, ValuePart.NONE) || probe.hasElementsOutside();
    }

    @Override
    public void expect(Key[] elements, int count) {
        CommandContext of = context;
        if (!distributed || !of.isAwaited() || gathersHereOnly()) {
            return;
        }
        for (int i = 0; i < count; i++) {
            if (of.find(elements[i]) < 0) {
                of.want(elements[i]);
            }
        }
        if (of.wantsKeys()) {
            throw NotFetchedException.INSTANCE;
        }
    }

    @Override
    public boolean fetchWanted(Runnable resume) {
        CommandContext of = context;
        int first = of.count;
        String refusal = fetchedMemory.addKeys(of, of.wanted.size());
        if (refusal != null) {
            of.wanted.clear();
            throw new QuorumException(refusal);
        }
        of.resume = resume;
        for (Key key : of.wanted) {
            int ignored = of.add(key);
        }
        of.wanted.clear();
        of.distinct = false;
        return fetchFrom(of, first);
    }

    private boolean gathersHereOnly() {
        return distributed && local.mayWait();
    }

    /**
     * Reads members of a set before a transaction runs, so that the event loop need not search for one that is left. It
     * reads one more member than the transaction has keys: the transaction cannot remove them all.
     */
    @Override
    public void gatherAhead(Key key, Record header, int wanted) {
        CommandContext of = context;
        if (!distributed || gathersHereOnly()) {
            return;
        }
        MemberGathering gathered = of.gatheredToChange(key);
        if (gathered != null) {
            // Throws if the search has failed: nothing has been written yet.
            List<byte[]> ignored = gathered.members();
        } else {
            int most = Math.min(of.count + 1, MemberGathering.MAX_CHANGED);
            of.gatherings.add(new MemberGathering(key, header, ThreadLocalRandom.current().nextLong(), most, true));
            throw NotFetchedException.INSTANCE;
        }
    }

    @Override
    public void copyAhead(Key key, Record read, int size) {
        if (!distributed) {
            local.copyAhead(key, read, size);
            return;
        }
        CommandContext of = context;
        // A transaction whose commands run cannot begin again.
        boolean mayLetGo = of.isLocked() && !local.mayWait() && of.timesCopied < WorkAhead.REPEATED_MAX;
        if (mayLetGo && !read.isCausal() && quorums.copiesFirst(key, read, size)) {
            of.copied = new Key().setEncoded(key.bytes(), 0, key.size());
            of.copiedSize = size;
            throw NotFetchedException.INSTANCE;
        }
    }

    /** The command keeps its slot's lock, so other changes of the value wait for it. */
    @Override
    public void fetchCopy(Runnable resume) {
        CommandContext of = context;
        Key key = Objects.requireNonNull(of.copied);
        int size = of.copiedSize;
        int number = of.fetchNumber;
        of.copied = null;
        of.timesCopied++;
        Runnable goOn = () -> {
            if (of.fetchNumber == number) {
                quorums.beginTurn();
                resume.run();
            }
        };
        boolean taken = loop.offload(() -> {
            quorums.copyWaiting(key, size);
            loop.execute(goOn);
        });
        if (!taken) {
            of.timesCopied = WorkAhead.REPEATED_MAX;
            loop.execute(goOn);
        }
    }

    @Override
    public boolean gathersAll(Key key) {
        if (!distributed) {
            return true;
        }
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        int replicas = ring.replicas(keyspace, key.token()).count();
        ConsistencyLevel read = context.readLevel() == null ? keyspace.readLevel() : context.readLevel();
        ConsistencyLevel write = context.writeLevel() == null ? keyspace.writeLevel() : context.writeLevel();
        return !gathersHereOnly()
                && read.scope() == ConsistencyLevel.Scope.ALL
                && write.scope() == ConsistencyLevel.Scope.ALL
                && read.required(replicas) + write.required(replicas) > replicas;
    }

    @Override
    public boolean fetchMembers(Runnable resume) {
        CommandContext of = context;
        int number = of.fetchNumber;
        for (MemberGathering gathering : of.gatherings) {
            if (!gathering.isDone()) {
                gathering.begin(quorums, of.readLevel(), nowMillis(), () -> of.fetchNumber != number, () -> {
                    for (MemberGathering.Found found : gathering.found()) {
                        of.found(found.key(), found.record());
                    }
                    if (!of.wantsMembers()) {
                        resume.run();
                    }
                });
            }
        }
        return !of.wantsMembers();
    }

    @Override
    public void changesSet(Key key) {
        if (!distributed) {
            return;
        }
        if (!context.isLocked()) {
            context.wantsLock(true);
            throw NotFetchedException.INSTANCE;
        }
        checkIsReplica(key);
    }

    @Override
    public boolean changesTogether(Key a, Key b) {
        return !distributed || a.slot() == b.slot();
    }

    @Override
    public void changeElements(Key key, @Nullable Record read, ElementChanges changes, boolean begins) {
        if (!distributed) {
            checkRing();
            local.changeElements(key, read, changes, begins);
            hasChanged();
            return;
        }
        String cannotHold = self.needs.apply(ProtocolVersion.ELEMENTS);
        String refusal = changes.type() == CollectionType.SET ? self.needs.apply(ProtocolVersion.SIBLINGS) : cannotHold;
        if (refusal != null) {
            throw new QuorumException("ERR a " + changes.type().title() + " cannot be written: " + refusal);
        }
        checkMayWriteState(key);
        if (!gathersHereOnly() && context.writesBegun == writesBefore) {
            collections.forEachLeaving(key, fetchedForChange(key), changes, begins, element -> {
                if (context.find(element) < 0) {
                    context.want(element);
                }
            });
            if (context.wantsKeys()) {
                throw NotFetchedException.INSTANCE;
            }
        }
        collections.change(nowMillis(), key, changes, begins, cannotHold == null, fetchedPlace);
    }

    /** What was read under the slot's lock, and what this node holds besides. */
    private final class FetchedPlace implements CollectionWriter.Place {
        @Override
        public void read(Key key, Context seen, Record state) {
            Record fetched = fetchedForChange(key);
            readHeldForSure(key);
            seen.of(fetched);
            // What it has of the probe's would change with the next read.
            state.copyOf(fetched).merge(probe).detach();
        }

        @Override
        public void write(Key key, Record record) {
            ClusterSession.this.write(key, record);
        }

        @Override
        public boolean put(Key key, Record element) {
            CommandContext of = context;
            int index = of.find(key);
            boolean isThere = index >= 0 && of.present[index] && of.failures[index] == null && of.records[index].covers(element);
            if (!isThere) {
                ClusterSession.this.write(key, element);
            }
            return isThere;
        }
    }

    @Override
    public boolean readRecord(Key key, Record into) {
        return readRecord(key, into, ValuePart.ALL);
    }

    @Override
    public boolean readRecord(Key key, Record into, ValuePart part) {
        if (!distributed) {
            return local.readRecord(key, into, part);
        }
        CommandContext of = context;
        int index = of.readable ? of.find(key) : -1;
        if (index >= 0 && of.present[index]) {
            String failure = of.failures[index];
            if (failure != null) {
                throw new QuorumException(failure);
            }
            if (of.places[index] == CommandContext.FETCHED) {
                if (of.records[index].isPart() && part != ValuePart.NONE) {
                    beginAgainWithValue(of, part);
                }
                into.clear().merge(of.records[index]);
            } else if (part == ValuePart.NONE) {
                Record ignored = into.copyOf(of.records[index]);
            } else {
                readLeft(of, index, into, part);
            }
        } else if (of.isAwaited() && gathersHereOnly()) {
            // Nobody else can be asked any more, and this node has all that the transaction has written.
            boolean ignored = local.readRecord(key, into, part);
        } else if (of.isAwaited() && of.readable) {
            of.want(key);
            throw NotFetchedException.INSTANCE;
        } else if (!of.showsReads()
                || of.mayLackWrite(key)
                || !quorums.readHere(key, of.readLevel(), into, part, of.reads(), of.replyIndex)) {
            of.wantsPart = part != ValuePart.ALL;
            of.wantsVersions = part == ValuePart.NONE;
            throw NotFetchedException.INSTANCE;
        }
        boolean live = into.isLive(into.hasEnds() ? nowMillis() : 0);
        if (live) {
            local.hits++;
        } else {
            local.misses++;
        }
        return live;
    }

    /** The value was left with its replicas, for this command, or one before it, had only asked whether it is there. */
    private static void beginAgainWithValue(CommandContext of, ValuePart part) {
        if (of.isAwaited()) {
            throw RingChangedException.INSTANCE;
        }
        of.wantsPart = part != ValuePart.ALL;
        of.wantsVersions = false;
        throw NotFetchedException.INSTANCE;
    }

    /** Reads a value that was left where it is. */
    private void readLeft(CommandContext of, int index, Record into, ValuePart part) {
        Key key = of.keys[index];
        boolean isInMemory = quorums.readHeld(key, into, part);
        if (of.places[index] == CommandContext.CONFIRMED) {
            if (!isInMemory || !hasVersionsOf(into, of.records[index])) {
                // Somebody has written since, or it has gone to the disk. The command has changed nothing yet, and gets
                // the record itself next time.
                throw RingChangedException.INSTANCE;
            }
        } else if (!isInMemory) {
            // It was in memory a moment ago, when the command changed it.
            try {
                quorums.readHeldWaiting(key, into);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static boolean hasVersionsOf(Record a, Record b) {
        return !a.isCausal()
                && a.hasValue()
                && a.isTombstone() == b.isTombstone()
                && a.hlc() == b.hlc()
                && a.actor() == b.actor()
                && a.expiryHlc() == b.expiryHlc()
                && a.expiryActor() == b.expiryActor();
    }

    @Override
    public boolean exists(Key key) {
        return read(key, probe, ValuePart.NONE);
    }

    @Override
    public void write(Key key, byte[] value, int offset, int size, long expireAtMillis) {
        if (!distributed) {
            checkRing();
            local.write(key, value, offset, size, expireAtMillis);
            hasChanged();
            return;
        }
        if (keepsSiblings(key)) {
            write(key, value, offset, size, expireAtMillis, null);
            return;
        }
        write(key, outgoing.setValue(beginWrite(key), actor, expireAtMillis, value, offset, size));
        // It is a slice of the request, which may be large.
        Record ignored = outgoing.clear();
    }

    @Override
    public void patch(Key key, Record read, int start, byte[] bytes, int offset, int size) {
        if (distributed) {
            if (!patchAtReplicas(key, read, start, bytes, offset, size)) {
                DataSession.super.patch(key, read, start, bytes, offset, size);
            }
            return;
        }
        checkRing();
        local.patch(key, read, start, bytes, offset, size);
        hasChanged();
    }

    @Override
    public boolean readToCopy(Key key, Record into) {
        return distributed ? read(key, into) : local.readToCopy(key, into);
    }

    @Override
    public void copy(Key from, Record read, Key to) {
        if (distributed) {
            DataSession.super.copy(from, read, to);
            return;
        }
        checkRing();
        local.copy(from, read, to);
        hasChanged();
    }

    /** Has each replica change its own copy; false, and nothing done, when the whole value has to be written. */
    private boolean patchAtReplicas(Key key, Record read, int start, byte[] bytes, int offset, int size) {
        CommandContext of = context;
        int index = of.isLocked() ? of.find(key) : -1;
        if (index < 0 || read.isCausal() || start > read.wholeValueSize()) {
            return false;
        }
        if (of.places[index] != CommandContext.CHANGED) {
            copyAhead(key, read, start + size);
        }
        patch.base(read.hlc(), read.actor())
                .version(beginWrite(key), actor, read.expireAtMillis())
                .bytes(start, bytes, offset, size);
        if (!of.isComputed(key, patch.headerInto(outgoing)) || !quorums.patch(key, patch, of.writeLevel(), of.group(), of.replyIndex)) {
            return false;
        }
        of.writesBegun++;
        local.noteWrite();
        hasChanged();
        of.wrote(key, true);
        boolean ignored = quorums.readHeld(key, probe, ValuePart.NONE);
        of.records[index] = new Record().copyOf(probe);
        of.places[index] = CommandContext.CHANGED;
        return true;
    }

    @Override
    public void delete(Key key) {
        if (!distributed) {
            checkRing();
            local.delete(key);
            hasChanged();
            return;
        }
        if (keepsSiblings(key)) {
            delete(key, null);
            return;
        }
        write(key, outgoing.setTombstone(beginWrite(key), actor));
    }

    @Override
    public void expire(Key key, long expireAtMillis) {
        if (!distributed) {
            checkRing();
            local.expire(key, expireAtMillis);
            hasChanged();
            return;
        }
        if (keepsSiblings(key) || hasFoundSet(key)) {
            readState(key);
            write(key, siblings.expire(nowMillis(), expireAtMillis));
            return;
        }
        write(key, outgoing.setExpiry(beginWrite(key), actor, expireAtMillis));
    }

    @Override
    public boolean keepsSiblings(Key key) {
        return ring.keepsSiblings(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    @Override
    public void write(Key key, byte[] value, int offset, int size, long expireAtMillis, @Nullable Context seen) {
        if (!distributed) {
            checkRing();
            local.write(key, value, offset, size, expireAtMillis, seen);
            hasChanged();
            return;
        }
        readState(key);
        write(key, siblings.write(nowMillis(), seen, value, offset, size, expireAtMillis));
    }

    @Override
    public void delete(Key key, @Nullable Context seen) {
        if (!distributed) {
            checkRing();
            local.delete(key, seen);
            hasChanged();
            return;
        }
        readState(key);
        write(key, siblings.delete(nowMillis(), seen));
    }

    @Override
    public void increment(Key key, long delta, Record read) {
        if (!distributed) {
            checkRing();
            local.increment(key, delta, read);
            hasChanged();
            return;
        }
        readState(key);
        write(key, siblings.increment(nowMillis(), delta));
    }

    /**
     * Has the state of a key whose siblings are kept be what was read of it under its slot's lock, and what this node
     * holds: of its own writes none may be missing.
     */
    private void readState(Key key) {
        Record fetched = fetchedForChange(key);
        checkMayWriteState(key);
        readHeldForSure(key);
        siblings.begin(fetched, probe);
    }

    /** What the command has read of a key under its slot's lock. */
    private Record fetchedForChange(Key key) {
        CommandContext of = context;
        int index = of.isLocked() && of.readable ? of.find(key) : -1;
        if (index < 0 || !of.present[index]) {
            throw NotFetchedException.INSTANCE;
        }
        String failure = of.failures[index];
        if (failure != null) {
            throw new QuorumException(failure);
        }
        return of.records[index];
    }

    /** Whether the command has found a set at the key. */
    private boolean hasFoundSet(Key key) {
        CommandContext of = context;
        int index = of.readable ? of.find(key) : -1;
        return index >= 0 && of.present[index] && of.records[index].isLive(nowMillis()) && of.records[index].showsCollection();
    }

    private void checkMayWriteState(Key key) {
        checkRing();
        checkClock();
        quorums.checkWritable(key, context.writeLevel());
        String refusal = local.refusal();
        if (refusal != null) {
            throw new WriteRefusedException(refusal);
        }
        checkIsReplica(key);
    }

    /** Has the probe be what this node holds of a key. */
    private void readHeldForSure(Key key) {
        if (!local.readHeld(key, probe)) {
            // It was in memory when the command began, and the command may have written already.
            local.allowWaiting(true);
            try {
                boolean ignored = local.readHeld(key, probe);
            } finally {
                local.allowWaiting(false);
            }
        }
    }

    /** Whoever writes a state says of its own writes that all are known: it has to be one that holds them. */
    private void checkIsReplica(Key key) {
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        int self = ring.topology().indexOf(selfId);
        for (int i = 0; i < replicas.count(); i++) {
            if (replicas.preference()[i] == self) {
                return;
            }
        }
        throw new QuorumException("NOREPLICAS this node carries the command out and is no replica of one of its keys, whose siblings are kept or which is a set; nothing was written to that");
    }

    @Override
    public boolean mayWriteSiblings(int count) {
        CommandContext of = context;
        for (int i = 0; i < Math.min(count, of.count); i++) {
            if (!keepsSiblings(of.keys[i]) && !of.changesSets()) {
                continue;
            }
            String failure = of.failures[i];
            if (failure != null) {
                throw new QuorumException(failure);
            }
            checkIsReplica(of.keys[i]);
            quorums.checkWritable(of.keys[i], of.writeLevel());
            try {
                if (!local.readHeld(of.keys[i], probe)) {
                    return false;
                }
            } catch (UncheckedIOException e) {
                // The command meets it again, and answers it.
                return true;
            }
        }
        return true;
    }

    @Override
    public boolean anyKeepsSiblings() {
        return ring.anyKeepsSiblings();
    }

    /**
     * Throws unless the ring is still the one the command began on and data may be written under it. Asked under the
     * store's write lock: a node that gives its partitions away says so before it looks, under the same lock, whether
     * it holds anything.
     */
    private void checkRing() {
        // Once admitted it stays so until the lock is let go: whoever looks for data then finds what was written.
        if (!admitted && (ringView.isFrozen() || ringView.ring() != ring)) {
            throw RingChangedException.INSTANCE;
        }
    }

    /** The command that has begun has changed something; when the turn ends that is in the log. */
    private void hasChanged() {
        if (context.synced.changedHere()) {
            changed.add(context);
        }
    }

    private void checkClock() {
        String refusal = clock.refusal(nowMillis());
        if (refusal != null) {
            throw new QuorumException(refusal);
        }
    }

    private long beginWrite(Key key) {
        checkRing();
        checkClock();
        quorums.checkWritable(key, context.writeLevel());
        return clock.tick(nowMillis());
    }

    private void write(Key key, Record record) {
        CommandContext of = context;
        of.writesBegun++;
        of.writtenHlc = record.maxHlc();
        local.noteWrite();
        hasChanged();
        boolean isHeld = of.isComputed(key, record)
                ? quorums.writeComputed(key, record, of.writeLevel(), of.group(), of.replyIndex)
                : quorums.write(key, record, of.writeLevel(), of.group(), of.replyIndex);
        of.isHeldHere &= isHeld;
        of.wrote(key, isHeld);
        if (of.count > 0) {
            int index = of.find(key);
            if (index >= 0 && of.present[index]) {
                // What the command reads next is what it has just written. A new record: somebody may be looking at the
                // old one.
                Record merged = new Record();
                merged.merge(of.records[index]).merge(record).detach();
                of.records[index] = merged;
                of.places[index] = merged.isPart() ? CommandContext.CHANGED : CommandContext.FETCHED;
            }
        }
    }

    @Override
    public void clearDatabase(int database) {
        if (!distributed) {
            checkRing();
            local.clearDatabase(database);
            hasChanged();
            return;
        }
        checkRing();
        checkClock();
        local.noteWrite();
        hasChanged();
        CommandContext of = context;
        long hlc = clock.tick(nowMillis());
        quorums.clear(database, hlc, of.group(), of.replyIndex);
        for (int i = 0; i < of.count; i++) {
            if (of.present[i] && of.keys[i].database() == database) {
                of.records[i] = new Record().merge(of.records[i]).merge(outgoing.setTombstone(hlc, ReplicaData.FLOOR_ACTOR)).detach();
                of.places[i] = CommandContext.FETCHED;
            }
        }
    }

    @Override
    public PausingCursor scan(int database, long fromToken, long throughToken) {
        if (distributed) {
            throw new IllegalStateException("an event loop does not walk a cluster");
        }
        return local.scan(database, fromToken, throughToken);
    }

    @Override
    public long countKeys(int database) {
        if (distributed) {
            throw new IllegalStateException("an event loop does not count a cluster's keys");
        }
        return local.countKeys(database);
    }

    @Override
    public void allowWaiting(boolean allowed) {
        local.allowWaiting(allowed);
    }

    @Override
    public boolean mayBlock() {
        return local.mayBlock();
    }

    @Override
    public void enterExclusive() {
        local.enterExclusive();
    }

    @Override
    public void admitWrites() {
        checkRing();
        admitted = true;
    }

    @Override
    public void exitExclusive() {
        admitted &= local.isNested();
        local.exitExclusive();
    }

    @Override
    public void awaitExclusive() {
        if (!distributed) {
            local.awaitExclusive();
        }
    }

    @Override
    public long endTurn() throws WriteRefusedException {
        try {
            return local.endTurn();
        } finally {
            for (int i = 0; i < changed.size(); i++) {
                changed.get(i).synced.logged(local.loggedPosition());
            }
            changed.clear();
            fetchedMemory.release();
        }
    }

    @Override
    public void close() {
        local.close();
    }
}
