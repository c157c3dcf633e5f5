package io.ringtail.cluster.quorum;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.replica.ReplicaClock;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.replica.ReplicaScan;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.record.ValuePatch;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One loop's way to the replicas of all keys: reads and writes at a level, gathered over a turn and sent when it ends.
 *
 * <p>Wires {@link Reads}, {@link Confirmations} and {@link Writes} together. Confined to the loop; the counters may be
 * read by anyone.
 */
public final class Quorums {
    private final Outboxes outboxes;
    private final Writes writes;
    private final WriteQuorums writeQuorums;
    private final PeerLatency writeLatency = new PeerLatency();
    private final Reads reads;
    private final Confirmations confirmations;
    private final Neighbours neighbours;
    private final PeerLatency latency = new PeerLatency();
    private final Nearness nearness;
    private final Clearing clearing;
    private final Walks walks;
    private final AwaitedLog log = new AwaitedLog();
    private final AwaitedLog hintLog = new AwaitedLog();
    private final HintSink hints;
    private final ReplicaData data;
    private final long maxPendingBytes;
    private final int entryChangesMax;
    private final MemoryBudget memory;

    /**
     * @param reachability of other members
     * @param beginTurn called when something waits for the turn's end, so that there will be one
     */
    public Quorums(
            long selfId,
            Calls calls,
            Loop loop,
            RingView ringView,
            Reachability reachability,
            ReplicaData data,
            ReplicaClock clock,
            HintSink hints,
            QuorumOptions options,
            Runnable beginTurn) {
        this.outboxes = new Outboxes(beginTurn);
        this.hints = hints;
        this.data = data;
        this.maxPendingBytes = options.maxPendingBytes();
        this.entryChangesMax = options.entryChangesMax();
        this.memory = options.memory();
        this.nearness = new Nearness(selfId, loop, latency);
        this.neighbours = new Neighbours(selfId, reachability, nearness, outboxes);
        QuorumContext node = new QuorumContext(
                selfId, calls, loop, ringView, reachability, data, clock, options, outboxes, writeLatency);
        this.writeQuorums = new WriteQuorums(node, neighbours);
        this.writes = new Writes(node, writeQuorums, hints, log, hintLog);
        this.clearing = new Clearing(node, hints, hintLog);
        Hedges hedges = new Hedges(loop, latency, outboxes);
        this.reads = new Reads(node, writes, nearness, hedges);
        this.confirmations = new Confirmations(node, writes.sender, hedges, neighbours);
        this.walks = new Walks(node, nearness);
    }

    /**
     * Has reads confirmed by the member that leads all shards, because this node writes to it in most turns anyway.
     *
     * @param memberId gives 0 while there is none
     */
    public void preferSoleLeader(LongSupplier memberId) {
        neighbours.preferSoleLeader(memberId);
    }

    /**
     * Throws unless a write to the key can be tried now.
     *
     * @param level what the connection asks for; null is what the keyspace says
     * @throws QuorumException when too few of its replicas can be reached
     */
    public void checkWritable(Key key, @Nullable ConsistencyLevel level) {
        writeQuorums.check(key, level);
    }

    /**
     * Begins a write of a record that has its version. The caller has {@linkplain #checkWritable checked} in the same
     * turn and holds the store's write lock. Key and record are copied.
     *
     * @param group told how it ends
     * @param replyIndex whose reply is to say so if it fails
     * @return whether this node is a replica that shows the write from now on
     */
    public boolean write(Key key, Record record, @Nullable ConsistencyLevel level, WriteGroup group, int replyIndex) {
        return writes.write(key, record, WriteOperation.Origin.BLIND, level, group, replyIndex);
    }

    /**
     * {@link #write} of a record that was computed from a read of the key, whose version is earlier, under the slot's
     * lock: what hides it somewhere came after it, and it is never given a later version.
     */
    public boolean writeComputed(Key key, Record record, @Nullable ConsistencyLevel level, WriteGroup group, int replyIndex) {
        return writes.write(key, record, WriteOperation.Origin.COMPUTED, level, group, replyIndex);
    }

    /**
     * {@link #writeComputed} of a value that differs from the one that was read by a few bytes: where all replicas can
     * be sent no more than those, they are. This node shows the write then.
     *
     * @return false, and nothing done, when the whole value has to be written
     */
    public boolean patch(Key key, ValuePatch patch, @Nullable ConsistencyLevel level, WriteGroup group, int replyIndex) {
        return writes.patch(key, patch, level, group, replyIndex);
    }

    /** Whether {@link #patch} would hold up the loop to copy the value; see {@link ReplicaData#copiesFirst}. */
    public boolean copiesFirst(Key key, Record read, int size) {
        return data.copiesFirst(key, read.hlc(), read.actor(), 0, size);
    }

    /** Makes that copy, on a thread that may wait. */
    public void copyWaiting(Key key, int size) {
        data.copyWaiting(key, size);
    }

    /**
     * Reads what this node itself holds of a key, whatever others hold.
     *
     * @return false when it cannot be told without waiting for the disk
     */
    public boolean readHeld(Key key, Record into, ValuePart part) {
        return data.read(key, into, part);
    }

    /** Brings a record from the disk into memory; for any thread that may wait. The next read meets any failure. */
    public void loadWaiting(Key key, ValuePart part) {
        Record ignored = data.tryReadWaiting(key, part);
    }

    /** See {@link ReplicaData#readInSync}. */
    public boolean readInSync(Key key, Record into, ValuePart part) {
        return data.readInSync(key, into, part);
    }

    /**
     * Begins a read. The key is copied.
     *
     * @param listener told how it ends, possibly before this returns
     * @throws QuorumException when too few replicas can be reached; the listener is not told then
     */
    public void read(Key key, @Nullable ConsistencyLevel level, ReadListener listener) {
        reads.read(key, level, false, reads.nanoTime(), listener);
    }

    /**
     * The same for who begins many reads.
     *
     * @param nowNanos the loop's time, looked at once for all of them
     */
    public void read(Key key, @Nullable ConsistencyLevel level, long nowNanos, ReadListener listener) {
        reads.read(key, level, false, nowNanos, listener);
    }

    /**
     * The same for who wants to know what is there, and not the value: of a large one the listener may be told a
     * {@linkplain io.ringtail.engine.record.Record#isPart part}, that is to be looked at only.
     */
    public void readVersions(Key key, @Nullable ConsistencyLevel level, long nowNanos, ReadListener listener) {
        reads.read(key, level, true, nowNanos, listener);
    }

    /**
     * Reads what this node itself holds of a key, and has as many other replicas confirm it as a read at that level
     * asks.
     *
     * @param into what is held: a value, a tombstone, something expired; empty when there has never been anything
     * @param group told how it ends; the reply may not go before
     * @return false when that cannot be done, and nothing has been: then it has to be {@link #read}
     */
    public boolean readHere(Key key, @Nullable ConsistencyLevel level, Record into, ReadGroup group, int replyIndex) {
        return readHere(key, level, into, ValuePart.ALL, group, replyIndex);
    }

    /** The same of a part of the value, at least. */
    public boolean readHere(
            Key key, @Nullable ConsistencyLevel level, Record into, ValuePart part, ReadGroup group, int replyIndex) {
        return confirmations.read(key, level, into, part, group, replyIndex);
    }

    /**
     * Makes void all that a database holds up to a hybrid time, on every member. The caller holds the store's write
     * lock.
     *
     * @param group told how it ends: well, when of each partition as many replicas have done it as a write needs
     */
    public void clear(int database, long hlc, WriteGroup group, int replyIndex) {
        clearing.clear(database, hlc, group, replyIndex);
    }

    /**
     * Asks for one page of a walk over the keys of a stretch of the ring.
     *
     * @param level how many replicas of each key are asked; null is what its keyspace says
     * @param listener gets the page, which it may keep, or an error reply; once, and not from within this call
     */
    public void walk(
            ReplicaScan.Request request,
            @Nullable ConsistencyLevel level,
            BiConsumer<@Nullable WalkPage, @Nullable String> listener) {
        walks.page(request, level, listener);
    }

    /**
     * As {@link #walk}, for the counts of the slots {@code [firstSlot, endSlot)}. The listener gets them, or an error.
     */
    public void count(
            int database, int firstSlot, int endSlot, @Nullable ConsistencyLevel level,
            BiConsumer<@Nullable CountedSlots, @Nullable String> listener) {
        walks.count(database, firstSlot, endSlot, level, listener);
    }

    /** Throws when too few members can be reached for {@link #clear}. */
    public void checkClearable() {
        clearing.check();
    }

    /** Throws when there is no memory for so many writes under way at a time. */
    public void checkRoomForWrites(int count) {
        long bytes = (long) count * WritePool.OPERATION_BYTES;
        if (!memory.hasRoomFor(bytes)) {
            throw new QuorumException(memory.refusal(bytes));
        }
    }

    /** Sees to it that what is begun now, by a timer, has a turn in which it is sent. */
    public void beginTurn() {
        outboxes.beginTurn();
    }

    /** Hedges for another kind of request, which takes its own time. */
    public Hedges newHedges(Loop loop) {
        return new Hedges(loop, new PeerLatency(), outboxes);
    }

    /** What is under way for clients may occupy. */
    public MemoryBudget memory() {
        return memory;
    }

    public int entryChangesMax() {
        return entryChangesMax;
    }

    /** How many replicas have accepted a write to the key when it is acknowledged. */
    public int quorumOfWrite(Key key, @Nullable ConsistencyLevel level) {
        return writeQuorums.quorum(key, level);
    }

    /** How many nodes have all that a client has written; see {@link Acceptances#copies}. */
    public int copies(Acceptances of) {
        return of.copies(hints::isBrought);
    }

    /** Whether so much waits for replicas that clients should not be read from for a while. */
    public boolean isCongested() {
        return writes.pool.pendingBytes() > maxPendingBytes;
    }

    /** The connection with a member has ended. */
    public void linkDown(long memberId) {
        nearness.forget(memberId);
    }

    /** Whether the turn has something for other members, but so little that it is worth a moment to gather more. */
    public boolean hasFewRequests() {
        return outboxes.hasLittle();
    }

    /**
     * Sends what the turn has gathered: one message with records, one with keys and one with versions for each member
     * concerned.
     */
    public void endTurn() {
        List<RelayOutbox> relays = outboxes.takeRelays();
        for (int i = 0; i < relays.size(); i++) {
            writes.relays.send(relays.get(i));
        }
        List<Outbox> taken = outboxes.take();
        for (int i = 0; i < taken.size(); i++) {
            Outbox outbox = taken.get(i);
            // Writes first: on an ordered link a read finds what was written before it.
            writes.sender.send(outbox);
            reads.sender.send(outbox);
            confirmations.send(outbox);
        }
        neighbours.endTurn();
        writes.relays.endTurn();
    }

    /**
     * The log was given what the turn wrote: writes that this node accepted in it, and whose clients' replies do not
     * wait for this turn, count from now on, or when the log is durable up to {@code position}.
     *
     * @param failure why the log did not take it; null when it did
     */
    public void logged(long position, @Nullable String failure) {
        log.logged(position, failure);
    }

    public void durable(long position) {
        log.durable(position);
    }

    public void durableNoMore(String failure) {
        log.durableNoMore(failure);
    }

    /** Whether the acknowledgement of something waits for hints that were left in this turn. */
    public boolean awaitsHints() {
        return hintLog.isAwaited();
    }

    /** The log of the hints was given what the turn left; as {@link #logged} otherwise. */
    public void hintsLogged(long position, @Nullable String failure) {
        hintLog.logged(position, failure);
    }

    public void hintsDurable(long position) {
        hintLog.durable(position);
    }

    public void hintsDurableNoMore(String failure) {
        hintLog.durableNoMore(failure);
    }

    public long pendingReads() {
        return reads.pendingCount();
    }

    public long pendingWrites() {
        return writes.pool.pendingCount();
    }

    public long pendingWriteBytes() {
        return writes.pool.pendingBytes();
    }

    public long writesRevised() {
        return writes.revised();
    }

    /** Records that were sent to another data center once for several of its replicas. */
    public long writesRelayed() {
        return writes.relays.relayed();
    }

    /** Messages that a replica was sent itself because a relay had not passed them on. */
    public long relaysFailed() {
        return writes.relays.failed();
    }

    public long readsRepaired() {
        return reads.repair.repaired();
    }

    /**
     * Reads that were answered with what this node held, when others had confirmed it; for one that several were asked
     * about, as often.
     */
    public long readsConfirmed() {
        return confirmations.confirmed;
    }

    /** The confirmations that this loop waits for. */
    public int unconfirmedReads() {
        return (int) (confirmations.asked - confirmations.confirmed - confirmations.doubted);
    }

    /** Reads that were to be answered so, and were repeated. */
    public long readsDoubted() {
        return confirmations.doubted;
    }

    /** Counts a forwarded read for {@link #readsHedged}. */
    public void countHedge() {
        reads.sender.countHedge();
    }

    public long readsHedged() {
        return reads.sender.hedged();
    }

    /**
     * The mean time a member takes to answer a read, in microseconds; 0 when it has not been asked. May be asked by
     * anyone.
     */
    public long readMicros(long memberId) {
        return latency.meanMicros(memberId);
    }

    /** The mean time a member takes to answer a write. */
    public long writeMicros(long memberId) {
        return writeLatency.meanMicros(memberId);
    }

    /** Counts the answer to a proposal for {@link #writeMicros}. */
    public void noteWriteLatency(long memberId, long nanos) {
        writeLatency.note(memberId, nanos);
    }
}
