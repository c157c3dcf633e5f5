package io.ringtail.cluster.quorum;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import org.jspecify.annotations.Nullable;

/** Says how many acceptances a write needs, and whether so many replicas can be reached. Confined to the loop. */
final class WriteQuorums {
    private final QuorumContext node;
    private final Neighbours neighbours;

    WriteQuorums(QuorumContext node, Neighbours neighbours) {
        this.node = node;
        this.neighbours = neighbours;
    }

    static Keyspace keyspaceOf(Ring ring, Key key) {
        return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    /** @throws QuorumException when too few replicas of the key can be reached */
    void check(Key key, @Nullable ConsistencyLevel level) {
        Ring ring = node.ringView().ring();
        Keyspace keyspace = keyspaceOf(ring, key);
        neighbours.of(ring);
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        Requirement requirement = requirement(ring, keyspace, level, replicas);
        if (keyspace.sloppy()) {
            Quota.checkHasReplicas("write", ring, requirement);
        } else if (requirement.isAnywhere()) {
            int reachable = 0;
            for (int i = 0; i < replicas.count(); i++) {
                reachable += neighbours.isReachable(replicas.preference()[i]) ? 1 : 0;
            }
            if (reachable < requirement.needed()) {
                throw QuorumException.noReplicas("write", requirement.needed(), replicas.count(), reachable);
            }
        } else {
            int[] reachable = new int[requirement.parts()];
            for (int i = 0; i < replicas.count(); i++) {
                int part = Quota.partOf(requirement, ring, replicas.preference()[i]);
                if (part >= 0 && node.isReachable(Quota.memberAt(ring, replicas.preference(), i))) {
                    reachable[part]++;
                }
            }
            Quota.checkReachable("write", ring, requirement, reachable);
        }
    }

    /** How many nodes have an acknowledged write. In a sloppy keyspace one node may be all that was there. */
    int quorum(Key key, @Nullable ConsistencyLevel level) {
        Ring ring = node.ringView().ring();
        Keyspace keyspace = keyspaceOf(ring, key);
        return keyspace.sloppy()
                ? 1
                : requirement(ring, keyspace, level, ring.replicas(keyspace, key.token()))
                        .needed();
    }

    Requirement requirement(Ring ring, Keyspace keyspace, @Nullable ConsistencyLevel level, ReplicaSet replicas) {
        ConsistencyLevel asked = level == null ? keyspace.writeLevel() : level;
        if (asked.scope() == ConsistencyLevel.Scope.ALL || !ring.datacenters().areSeveral()) {
            int needed = node.has(Flaw.HANDOVER_WITHOUT_JOINT_QUORUMS)
                    ? asked.required(replicas.countBefore())
                    : replicas.required(asked);
            return Requirement.ofAll(
                    replicas.count(), node.has(Flaw.QUORUM_ONE_SHORT) ? Math.max(1, needed - 1) : needed);
        }
        Requirement requirement = Quota.of(ring, replicas, asked, node.selfId());
        return asked.scope() == ConsistencyLevel.Scope.LOCAL && node.has(Flaw.LOCAL_COUNTS_REMOTE)
                ? Requirement.ofAll(replicas.count(), requirement.needed())
                : requirement;
    }
}
