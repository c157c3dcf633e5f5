package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.quorum.WriteTally.State;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/**
 * Chooses the targets of a write from the key's preference list, and posts the write to those on other nodes. In a
 * sloppy keyspace a later member of the list stands in for an unreachable replica (Dynamo's sloppy quorum). Confined to
 * the loop.
 */
final class WritePlanner {
    static final int NONE = -1;

    private static final boolean[] NEAR_THEN_FAR = {true, false};

    private final QuorumContext node;
    private final WriteQuorums quorums;
    private final WriteSender sender;
    private final RelaySender relays;
    private final HintedHandoff hints;

    WritePlanner(
            QuorumContext node, WriteQuorums quorums, WriteSender sender, RelaySender relays, HintedHandoff hints) {
        this.node = node;
        this.quorums = quorums;
        this.sender = sender;
        this.relays = relays;
        this.hints = hints;
    }

    /** Plans on the present ring. Returns this node's target, which is left to the caller, or {@link #NONE}. */
    int plan(WriteOperation operation, Key key, Record record) {
        Ring ring = node.ringView().ring();
        Keyspace keyspace = WriteQuorums.keyspaceOf(ring, key);
        ReplicaSet replicaSet = ring.replicas(keyspace, key.token());
        int[] preference = replicaSet.preference();
        int replicas = node.has(Flaw.HANDOVER_WITHOUT_JOINT_QUORUMS) ? replicaSet.countBefore() : replicaSet.count();
        Requirement requirement = quorums.requirement(ring, keyspace, operation.level(), replicaSet);
        operation.planOn(ring, keyspace, requirement, replicas);
        int here = NONE;
        for (int i = 0; i < replicas; i++) {
            long replicaId = Quota.memberAt(ring, preference, i);
            int at = node.isReachable(replicaId) ? i : standIn(operation, ring, preference, i);
            if (at == NONE) {
                hints.leave(operation, replicaId, key, record);
                continue;
            }
            long memberId = at == i ? replicaId : Quota.memberAt(ring, preference, at);
            int part = Quota.partOf(requirement, ring, preference[at]);
            int target = operation.tally.addTarget(memberId, at == i ? 0 : replicaId, part);
            if (memberId == node.selfId()) {
                here = target;
            } else if (at != i || !relays.defer(ring, preference[i], target)) {
                sender.post(operation, target);
            }
        }
        relays.postDeferred(operation);
        if (keyspace.sloppy() && operation.tally.targetCount() > 0) {
            // Fewer than the level asks for will do, if a hint makes up for each missing replica.
            operation.tally.requireOnlyTargets();
        }
        return here;
    }

    /** The index of a stand-in in the preference list, or {@link #NONE}. The replica's data center is preferred. */
    private int standIn(WriteOperation operation, Ring ring, int[] preference, int replica) {
        if (!operation.isSloppy()) {
            return NONE;
        }
        for (boolean near : NEAR_THEN_FAR) {
            for (int i = operation.tally.replicas(); i < preference.length; i++) {
                boolean isNear = ring.datacenters().of(preference[i])
                        == ring.datacenters().of(preference[replica]);
                if (isNear == near && isAvailable(operation, Quota.memberAt(ring, preference, i))) {
                    return i;
                }
            }
        }
        return NONE;
    }

    private boolean isAvailable(WriteOperation operation, long memberId) {
        return !operation.tally.hasTarget(memberId) && node.isReachable(memberId);
    }

    /** Adds a stand-in for the last target that has failed. Returns it without posting to it, or {@link #NONE}. */
    int addStandIn(WriteOperation operation, Key key) {
        WriteTally tally = operation.tally;
        Ring ring = node.ringView().ring();
        int[] preference =
                ring.replicas(WriteQuorums.keyspaceOf(ring, key), key.token()).preference();
        long insteadOf = 0;
        for (int i = 0; i < tally.targetCount(); i++) {
            insteadOf = tally.state(i) == State.FAILED ? tally.replicaOf(i) : insteadOf;
        }
        for (int i = 0; i < preference.length && insteadOf != 0; i++) {
            long candidate = Quota.memberAt(ring, preference, i);
            if (isAvailable(operation, candidate)) {
                Requirement parts = tally.parts();
                // Another ring may number data centers differently. The stand-in then takes the write and does not
                // count.
                int part = parts == null
                        ? 0
                        : ring.epoch() == operation.epoch() ? Quota.partOf(parts, ring, preference[i]) : -1;
                return tally.addTarget(candidate, candidate == insteadOf ? 0 : insteadOf, part);
            }
        }
        return NONE;
    }

    /** Whether this node is a replica and all others can be sent a patch. Stand-ins and relays need whole records. */
    boolean allTakePatches(Ring ring, Key key) {
        Keyspace keyspace = WriteQuorums.keyspaceOf(ring, key);
        if (keyspace.sloppy() || keyspace.keepsSiblings() || ring.datacenters().areSeveral()) {
            return false;
        }
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        boolean isHere = false;
        for (int i = 0; i < replicas.count(); i++) {
            long memberId = Quota.memberAt(ring, replicas.preference(), i);
            if (memberId == node.selfId()) {
                isHere = true;
            } else if (!node.isReachable(memberId) || node.calls().version(memberId) < ProtocolVersion.PATCHES) {
                return false;
            }
        }
        return isHere;
    }

    /** Plans a patch that {@linkplain #allTakePatches all take} and that this node has applied already. */
    void planPatch(WriteOperation operation, Ring ring, Key key) {
        Keyspace keyspace = WriteQuorums.keyspaceOf(ring, key);
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        operation.planOn(
                ring, keyspace, quorums.requirement(ring, keyspace, operation.level(), replicas), replicas.count());
        for (int i = 0; i < replicas.count(); i++) {
            long memberId = Quota.memberAt(ring, replicas.preference(), i);
            int target = operation.tally.addTarget(memberId, 0, 0);
            if (memberId == node.selfId()) {
                operation.accept(target);
            } else {
                sender.post(operation, target);
            }
        }
    }
}
