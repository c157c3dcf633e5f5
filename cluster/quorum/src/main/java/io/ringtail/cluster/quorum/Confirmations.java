package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.replica.Confirmer;
import io.ringtail.cluster.replica.Refusal;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.stamp.SlotStamp;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One loop's fast path for reads of keys that this node is a replica of: its own record is the answer if enough other
 * replicas hold the same version.
 *
 * <p>Replicas almost always agree. So the command runs at once on the data of this node, as on a single node, and its
 * reply is held back. The other replicas receive the versions that the reply shows, and name those that they do not
 * hold. If they name none, the reply goes out. So no key, record or {@link ReadOperation} has to be kept, and no
 * command runs twice.
 *
 * <p>If the slot is in sync, its {@link SlotStamp} goes in place of the versions, and nobody looks up the key again.
 *
 * <p>In any other case the read is repeated, at last by {@link Reads}: versions differ, a replica would have to read
 * its disk, is slow, cannot be reached, or is in another epoch.
 *
 * <p>If {@code needed} replicas hold equal versions, {@link Reads} would come to the same answer: no replica is behind,
 * and every later read asks one of them.
 *
 * <p>Confined to the loop.
 */
final class Confirmations {
    private static final int MAX_ASKED = Ring.MAX_PREFERENCE;
    /** An entry that stays open longer may be waiting for an election. The quorum read waits for that. */
    private static final long SETTLING_MILLIS = 100;

    private final QuorumContext node;
    private final WriteSender writes;
    private final Hedges hedges;
    private final Neighbours neighbours;
    private final Digest digest = new Digest();
    private final LaggingMembers lagging;
    /** By the replica set's index. */
    private @Nullable Plan[] plans = new Plan[0];

    /** Counts for INFO. Written by the loop, read by anyone as of about now. */
    long confirmed;

    long doubted;
    long asked;

    Confirmations(QuorumContext node, WriteSender writes, Hedges hedges, Neighbours neighbours) {
        this.node = node;
        this.writes = writes;
        this.hedges = hedges;
        this.neighbours = neighbours;
        lagging = new LaggingMembers(node.loop());
    }

    /**
     * Reads what this node holds of a key and asks others to confirm it.
     *
     * @param part of the value; versions are what is confirmed
     * @param group told how that ends, for reply {@code replyIndex}
     * @return false when it cannot be done so, and nothing has: this node is not among those to be asked, others cannot
     * be reached, or the disk would have to be
     *     waited for
     */
    boolean read(Key key, @Nullable ConsistencyLevel level, Record into, ValuePart part, ReadGroup group, int replyIndex) {
        if (node.ringView().isFrozen()) {
            return false;
        }
        Ring ring = node.ringView().ring();
        neighbours.of(ring);
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicaSet = ring.replicas(keyspace, key.token());
        Plan plan = plan(ring, keyspace, replicaSet, level == null ? keyspace.readLevel() : level);
        if (!plan.possible || (plan.count > 0 && node.hasAmnesia(key.token(), key.token()))) {
            return false;
        }
        if (plan.count > 0 && node.data().unapplied().mayHave(key.token())) {
            return group.isOfClient() && node.data().read(key, into, part) && doubtWhenSettled(key, group, replyIndex);
        }
        SlotStamp stamp = plan.takesStamps ? node.data().stamps().layout(ring).of(key) : null;
        long base = stamp == null ? 0 : stamp.base();
        int count = stamp == null || stamp.prefersVersions(key.token()) ? SlotStamp.NOT_IN_SYNC : stamp.readableCount();
        boolean isInSync = count != SlotStamp.NOT_IN_SYNC;
        if (!(isInSync ? node.data().readInSync(key, into, part) : node.data().read(key, into, part))) {
            return false;
        }
        long newest = into.maxHlc();
        if (Long.compareUnsigned(newest, node.clock().nowHlc()) > 0) {
            // What is written here from now on comes after what has been read here.
            node.clock().observe(newest);
        }
        if (plan.count > 0) {
            int read = group.add(replyIndex, key.token(), plan.count);
            asked += plan.count;
            boolean isStamped = stamp != null && isStill(stamp, base, count, key);
            for (int i = 0; i < plan.count; i++) {
                Outbox outbox = neighbours.outbox(plan.asked[i]);
                MessageWriter message = add(outbox, ring.epoch(), group, read);
                if (stamp != null && isStamped) {
                    message.writeByte(Confirmer.OF_STAMP).writeLong(key.token());
                    message.writeVarint(stamp.position / HashSlot.COUNT).writeLong(base).writeVarint(count);
                } else {
                    (i == 0 ? digest.set(into) : digest).write(message.writeKey(key));
                    group.askedByVersions();
                }
                maybeSend(outbox);
            }
        }
        return true;
    }

    /** Whether the record that has just been read is that of the stamp that was taken before. */
    private boolean isStill(SlotStamp stamp, long base, int count, Key key) {
        return count != SlotStamp.NOT_IN_SYNC && !node.data().isBeingWritten(key.token())
                && stamp.readableCount() == count && stamp.base() == base;
    }

    /** The reply is of no use while an entry of its key is open. But the client's next commands need not wait. */
    private boolean doubtWhenSettled(Key key, ReadGroup group, int replyIndex) {
        int read = group.add(replyIndex, key.token(), 1);
        asked++;
        doubted++;
        node.data().unapplied().await(key.token(), key.token(), SETTLING_MILLIS, node.loop(), isSettled -> {
            node.outboxes().beginTurn();
            if (isSettled) {
                group.doubted(read);
            } else {
                group.unanswered(read);
            }
        });
        return true;
    }

    /**
     * The replicas that are asked about keys of one replica set at one level, given which members can be reached in
     * this turn.
     */
    private static final class Plan {
        private int looks;
        private @Nullable ConsistencyLevel level;
        private boolean sloppy;
        private boolean possible;
        private boolean takesStamps;
        /** Members by their indexes in the ring's topology, the nearest first; the first {@link #count}. */
        private final int[] asked = new int[MAX_ASKED];

        private int count;
    }

    private Plan plan(Ring ring, Keyspace keyspace, ReplicaSet replicaSet, ConsistencyLevel level) {
        if (plans.length < ring.replicaSetCount()) {
            plans = Arrays.copyOf(plans, ring.replicaSetCount());
        }
        Plan plan = plans[replicaSet.index()];
        if (plan == null) {
            plan = new Plan();
            plans[replicaSet.index()] = plan;
        }
        if (plan.looks != neighbours.looks() || plan.level != level || plan.sloppy != keyspace.sloppy()) {
            plan.looks = neighbours.looks();
            plan.level = level;
            plan.sloppy = keyspace.sloppy();
            plan.possible = workOut(plan, ring, replicaSet, level);
            plan.takesStamps = plan.possible && plan.count > 0;
            for (int i = 0; plan.takesStamps && i < plan.count; i++) {
                long memberId = ring.topology().members().get(plan.asked[i]).id();
                plan.takesStamps = node.calls().version(memberId) >= ProtocolVersion.STAMPS && !lagging.has(memberId);
            }
        }
        return plan;
    }

    /** Works out whom to ask; false when the node is not among those to be asked, or too few others can be reached. */
    private boolean workOut(Plan plan, Ring ring, ReplicaSet replicaSet, ConsistencyLevel level) {
        Requirement requirement = replicaSet.requirement(level, neighbours.datacenter());
        if (requirement.parts() > 1) {
            return false;
        }
        int[] preference = replicaSet.preference();
        int replicas = requirement.isAnywhere() ? replicaSet.count() : requirement.replicas();
        int listed = plan.sloppy ? preference.length : replicaSet.count();
        int[] nearest = plan.asked;
        boolean isHere = false;
        int others = 0;
        for (int i = 0; i < listed && others + (isHere ? 1 : 0) < replicas; i++) {
            int member = preference[i];
            if (!requirement.isAnywhere() && Quota.partOf(requirement, ring, member) < 0) {
                continue;
            }
            if (neighbours.isSelf(member)) {
                isHere = true;
            } else if (neighbours.isReachable(member)) {
                int at = others++;
                while (at > 0 && neighbours.cost(nearest[at - 1], replicaSet) > neighbours.cost(member, replicaSet)) {
                    nearest[at] = nearest[at - 1];
                    at--;
                }
                nearest[at] = member;
            }
        }
        int needed = plan.sloppy ? Math.min(requirement.needed(), others + 1) : requirement.needed();
        plan.count = node.has(Flaw.READ_UNCONFIRMED) ? 0 : needed - 1;
        return isHere && others >= plan.count;
    }

    private MessageWriter add(Outbox outbox, long epoch, ReadGroup group, int read) {
        if (outbox.confirmationsEpoch != epoch) {
            writes.send(outbox);
            send(outbox);
            outbox.confirmationsEpoch = epoch;
        }
        return outbox.addConfirmation(group, read);
    }

    private void maybeSend(Outbox outbox) {
        if (outbox.confirmationsAreMany()) {
            // On an ordered link a read finds what was written before it.
            writes.send(outbox);
            send(outbox);
        }
    }

    void send(Outbox outbox) {
        int count = outbox.confirmationReads.count();
        if (count > 0) {
            Outbox.finish(outbox.confirmations, outbox.confirmationsEpoch, node.clock().nowHlc(), count);
            new Batch(outbox).send(node, outbox.confirmations);
        }
    }

    /** The reads that wait for the answer to one {@code CONFIRM}. */
    private final class Batch extends Hedges.Asked {
        private final AwaitingReads reads;

        Batch(Outbox outbox) {
            hedges.super(outbox.memberId);
            reads = outbox.confirmationReads.take();
        }

        @Override
        protected void hedge() {
            // The member is late now, so the reads ask another replica when they run again, or at last a quorum.
            doubtRest(ReadGroup::late);
        }

        @Override
        public void replied(long member, MessageType type, MessageReader body) {
            node.outboxes().beginTurn();
            ended(true);
            if (Refusal.read(memberId, body, node.ringView()) != null) {
                doubtRest(ReadGroup::unanswered);
                return;
            }
            int[] differing = readDiffering(body);
            // The count of unknown bases is left out if it is 0.
            int unknownBases = body.remaining() > 0 ? body.readVarint(differing.length) : -1;
            if (unknownBases == 0) {
                throw new MalformedMessageException("a count of 0 unknown bases");
            }
            body.finish();
            lagging.count(memberId, reads.count(), Math.max(0, unknownBases));
            Consumer<SlotStamp> doubtStamp = unknownBases > 0 ? SlotStamp::doubt : SlotStamp::doubtAsOvertaken;
            for (int at : differing) {
                if (at < reads.told()) {
                    if (reads.allTold()) {
                        // The member was slow, and nobody waits for it any more.
                        return;
                    }
                    throw new MalformedMessageException("a version that differs is named out of order");
                }
                confirmBefore(at);
                // While other clients keep writing a key, the other keys of its slot fare better by their versions.
                // A lock keeps those clients out, and its holder needs the stamp.
                if (!reads.nextGroup().isBeforeLock()) {
                    node.data().stamps().layout().forEachOf(HashSlot.ofToken(reads.nextToken()), doubtStamp);
                }
                doubt(ReadGroup::doubted);
            }
            confirmBefore(reads.count());
        }

        /** The places of the reads that the member does not confirm. */
        private int[] readDiffering(MessageReader body) {
            int count = body.readInt();
            if (count < 0 || count > reads.count()) {
                throw new MalformedMessageException(count + " of " + reads.count() + " versions differ");
            }
            int[] places = new int[count];
            for (int i = 0; i < count; i++) {
                places[i] = body.readVarint(reads.count() - 1);
            }
            return places;
        }

        private void confirmBefore(int end) {
            confirmed += reads.confirmBefore(end);
        }

        private void doubt(ObjIntConsumer<ReadGroup> tell) {
            doubted++;
            reads.doubt(tell);
        }

        private void doubtRest(ObjIntConsumer<ReadGroup> tell) {
            while (!reads.allTold()) {
                doubt(tell);
            }
        }

        @Override
        public void failed(long member, boolean timedOut) {
            node.outboxes().beginTurn();
            ended(timedOut);
            doubtRest(ReadGroup::unanswered);
        }
    }

    /**
     * Members that are out of sync for many slots, as after their start. They could confirm few stamps, and each read
     * that is not confirmed runs twice. So they are asked about keys for a while. Confined to the loop.
     */
    private static final class LaggingMembers {

        private static final long AVOIDED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

        /** A member lags if it lacks the bases of so many reads, before {@link #READS_MAX} have been asked. */
        private static final int UNKNOWN_MAX = 16;

        private static final int READS_MAX = 256;

        private static final class Tally {
            int reads;
            int unknown;
            long avoidedUntilNanos;
        }

        private final Loop loop;
        private final Map<Long, Tally> tallies = new HashMap<>();

        LaggingMembers(Loop loop) {
            this.loop = loop;
        }

        /** @param unknown how many of the reads had a base that the member lacks */
        void count(long memberId, int reads, int unknown) {
            if (unknown == 0 && tallies.isEmpty()) {
                return;
            }
            Tally tally = tallies.computeIfAbsent(memberId, _ -> new Tally());
            tally.reads += reads;
            tally.unknown += unknown;
            if (tally.unknown >= UNKNOWN_MAX && (long) tally.unknown * READS_MAX >= (long) UNKNOWN_MAX * tally.reads) {
                tally.avoidedUntilNanos = loop.nanoTime() + AVOIDED_NANOS;
                tally.reads = 0;
                tally.unknown = 0;
            } else if (tally.reads >= READS_MAX && !has(memberId)) {
                tallies.remove(memberId);
            } else if (tally.reads >= READS_MAX) {
                tally.reads = 0;
            }
        }

        boolean has(long memberId) {
            Tally tally = tallies.isEmpty() ? null : tallies.get(memberId);
            return tally != null && tally.avoidedUntilNanos != 0 && tally.avoidedUntilNanos - loop.nanoTime() > 0;
        }
    }
}
