package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ReplyStatus;
import io.ringtail.cluster.replica.HintSink;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.record.Stripes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code FLUSHDB} for a whole cluster. Every member notes the time up to which the database is void, so the cost does
 * not depend on the amount of data.
 *
 * <p>Earlier writes may have later times, if the clock of their coordinator was ahead. They must become void too. So
 * each member answers with the latest time that it knows of, and if one is later than the time of the clearing, the
 * clearing is repeated with a time above all of them, before it is acknowledged.
 *
 * <p>The clearing succeeds when, for every partition, as many replicas have noted it as a write to its keys needs. A
 * hint is kept for each member that has not. In a sloppy keyspace fewer are enough, once the hints are durable.
 * Confined to the loop.
 */
final class Clearing {
    private final QuorumContext node;
    private final HintSink hints;
    private final AwaitedLog hintLog;
    private final MessageWriter message = new MessageWriter();

    Clearing(QuorumContext node, HintSink hints, AwaitedLog hintLog) {
        this.node = node;
        this.hints = hints;
        this.hintLog = hintLog;
    }

    void clear(int database, long hlc, WriteGroup group, int replyIndex) {
        Attempt attempt = new Attempt(node.ringView().ring(), database, hlc, group, replyIndex);
        check(attempt);
        group.began();
        attempt.tell(group.acceptances());
        attempt.begin();
    }

    void check() {
        check(new Attempt(node.ringView().ring(), 0, 0, new WriteGroup(), 0));
    }

    private void check(Attempt attempt) {
        Ring ring = attempt.ring;
        Set<Long> unreachable = new HashSet<>();
        for (Member member : ring.topology().members()) {
            if (!node.isReachable(member.id())) {
                unreachable.add(member.id());
            }
        }
        if (!attempt.suffices(unreachable, false)) {
            throw new QuorumException("NOREPLICAS too few members can be reached to clear a database: "
                    + unreachable.size() + " of " + ring.topology().members().size() + " cannot");
        }
    }

    /** One clearing under way. */
    private final class Attempt implements Calls.Callback {
        private final Ring ring;
        private final int database;
        private long hlc;
        private final WriteGroup group;
        private final int replyIndex;
        private final Set<Long> missing = new HashSet<>();
        private int unanswered;
        /** Hints that are not durable yet, and whether one was not kept. */
        private int unsafeHints;

        private boolean hintLost;
        private boolean ended;
        /** The latest time that any member knew of before. */
        private long latest;
        private boolean repeated;
        private @Nullable AcceptanceListener acceptances;
        private int accepted;

        Attempt(Ring ring, int database, long hlc, WriteGroup group, int replyIndex) {
            this.ring = ring;
            this.database = database;
            this.hlc = hlc;
            this.group = group;
            this.replyIndex = replyIndex;
        }

        void tell(@Nullable AcceptanceListener of) {
            acceptances = of;
            if (of != null) {
                of.began();
            }
        }

        void acceptedBy(long memberId) {
            accepted++;
            if (acceptances != null) {
                acceptances.changed(accepted - 1, accepted);
                acceptances.acceptedBy(memberId);
            }
        }

        /** Says of the clearing what there is to say when it has taken place. */
        private void tellResolved() {
            if (acceptances != null && missing.isEmpty()) {
                acceptances.completed();
            } else if (acceptances != null) {
                missing.forEach(acceptances::owedTo);
                acceptances.leftToHints(accepted, ring.topology().members().size(), hintLost);
            }
        }

        /** Clears here, and asks the others to. */
        void begin() {
            missing.clear();
            unsafeHints = 0;
            node.data().lock(Stripes.ALL);
            try {
                node.data().clear(database, hlc);
            } finally {
                node.data().unlock();
            }
            acceptedBy(node.selfId());
            // This one until all are asked.
            unanswered = 1;
            for (Member member : ring.topology().members()) {
                if (member.id() != node.selfId()) {
                    send(member.id(), !node.reachability().isReachable(member.id()));
                }
            }
            unanswered--;
            lookWhetherDone();
        }

        private void send(long memberId, boolean unreachable) {
            Calls.begin(message, MessageType.CLEAR).writeLong(ring.epoch()).writeLong(hlc).writeByte(database);
            if (!unreachable && node.calls().send(memberId, message, node.options().writeTimeoutMillis(), this)) {
                unanswered++;
            } else {
                miss(memberId);
            }
        }

        private void miss(long memberId) {
            missing.add(memberId);
            if (!hints.addClear(memberId, database, hlc)) {
                hintLost = true;
                return;
            }
            long missed = hlc;
            unsafeHints++;
            node.outboxes().beginTurn();
            hintLog.add(failure -> {
                if (missed == hlc) {
                    unsafeHints--;
                    hintLost |= failure != null;
                    lookWhetherDone();
                }
            });
        }

        /**
         * Whether, without these members, every partition has as many replicas as a write needs; of sloppy keyspaces
         * too, or of strict ones only.
         */
        boolean suffices(Set<Long> without, boolean sloppyToo) {
            if (without.isEmpty()) {
                return true;
            }
            List<Keyspace> keyspaces = ring.topology().keyspaces();
            for (int partition = 0; partition < ring.topology().partitions(); partition++) {
                for (Keyspace keyspace : keyspaces) {
                    ReplicaSet replicaSet = ring.replicasOf(keyspace, partition);
                    // A new leader that finishes it for no client must not depend on more than a majority.
                    boolean isAdopted = group.isCommitted() && group.acceptances() == null;
                    ConsistencyLevel level = isAdopted && replicaSet.isMajority(keyspace.writeLevel())
                            ? ConsistencyLevel.QUORUM
                            : keyspace.writeLevel();
                    if ((sloppyToo || !keyspace.sloppy()) && !suffices(replicaSet, level, without)) {
                        return false;
                    }
                }
            }
            return true;
        }

        private boolean suffices(ReplicaSet replicaSet, ConsistencyLevel level, Set<Long> without) {
            Requirement requirement = Quota.of(ring, replicaSet, level, node.selfId());
            if (requirement.replicas() == 0 && !requirement.isAnywhere()) {
                // None of them is here, where the level would count them: so a majority, wherever it is.
                requirement = Quota.of(ring, replicaSet, ConsistencyLevel.QUORUM, node.selfId());
            }
            int[] preference = replicaSet.preference();
            int[] present = new int[requirement.parts()];
            for (int i = 0; i < replicaSet.count(); i++) {
                int part = Quota.partOf(requirement, ring, preference[i]);
                if (part >= 0 && !without.contains(Quota.memberAt(ring, preference, i))) {
                    present[part]++;
                }
            }
            for (int part = 0; part < present.length; part++) {
                if (present[part] < requirement.needed(part)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void replied(long memberId, MessageType type, MessageReader body) {
            boolean done = ReplyStatus.of(body.readByte()) == ReplyStatus.DONE;
            // A reply that is cut off counts as a failure, so all of it is read before it counts.
            long known = done ? body.readLong() : 0;
            unanswered--;
            if (done) {
                acceptedBy(memberId);
                if (Long.compareUnsigned(known, latest) > 0 && !node.clock().isTooFarAhead(known)) {
                    latest = known;
                }
            } else {
                miss(memberId);
            }
            lookWhetherDone();
        }

        @Override
        public void failed(long memberId, boolean timedOut) {
            unanswered--;
            miss(memberId);
            lookWhetherDone();
        }

        void lookWhetherDone() {
            if (unanswered > 0 || ended) {
                return;
            }
            if (!repeated && !group.isCommitted() && Long.compareUnsigned(latest, hlc) > 0) {
                // What comes to be written with later times from now on was not acknowledged when this began.
                repeated = true;
                if (acceptances != null) {
                    acceptances.changed(accepted, 0);
                }
                accepted = 0;
                hlc = node.clock().tickAbove(latest);
                begin();
                return;
            }
            boolean countsOnHints = !suffices(missing, true);
            if (countsOnHints && unsafeHints > 0 && !hintLost) {
                return;
            }
            ended = true;
            if (suffices(missing, false) && !(countsOnHints && hintLost)) {
                tellResolved();
                group.ended();
            } else {
                if (acceptances != null) {
                    acceptances.failed(accepted, false);
                }
                group.failed(replyIndex, new Failure.TimedOut("the outcome is unknown: " + missing.size() + " of "
                        + ring.topology().members().size() + " members have not cleared the database"));
            }
        }
    }
}
