package io.ringtail.cluster.quorum;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Requirement;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;

/** Chooses which replicas a read may ask, in which order, and how many must answer. Confined to the loop. */
final class ReadPlanner {
    private final QuorumContext node;
    private final Nearness nearness;

    ReadPlanner(QuorumContext node, Nearness nearness) {
        this.node = node;
        this.nearness = nearness;
    }

    /** Chooses whom to ask on the ring as it is now. */
    void plan(ReadOperation operation) {
        Ring ring = node.ringView().ring();
        Key key = operation.key;
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicaSet = ring.replicas(keyspace, key.token());
        int[] preference = replicaSet.preference();
        ConsistencyLevel level = operation.level == null ? keyspace.readLevel() : operation.level;
        Requirement requirement = Quota.of(ring, replicaSet, level, node.selfId());
        boolean isMajority = !keyspace.sloppy() && replicaSet.isMajority(level);
        boolean isStrict = isMajority && !(operation.listener != null && operation.listener.passesEntries());
        boolean hasSides = replicaSet.isJoint() && !keyspace.sloppy();
        operation.beginPlan(
                ring.epoch(),
                isMajority,
                isStrict,
                hasSides ? new BothSides(ring, replicaSet, requirement, level) : null);
        if (!requirement.isAnywhere()) {
            planParts(operation, ring, keyspace, replicaSet, requirement);
            return;
        }
        int replicas = replicaSet.count();
        int needed = requirement.needed();
        int listed = keyspace.sloppy() ? preference.length : replicas;
        for (int i = 0; i < listed && operation.candidateCount < replicas; i++) {
            long memberId = Quota.memberAt(ring, preference, i);
            if (node.isReachable(memberId)) {
                operation.addCandidate(memberId);
            }
        }
        int reachable = operation.candidateCount;
        if (keyspace.sloppy()) {
            needed = Math.min(needed, reachable);
        }
        if (reachable < needed || reachable == 0) {
            throw QuorumException.noReplicas("read", needed, replicas, reachable);
        }
        operation.sortCandidates(nearness, ring);
        operation.require(needed, replicas);
    }

    /** Chooses whom to ask where replicas count by data center: none of those in others. */
    private void planParts(
            ReadOperation operation, Ring ring, Keyspace keyspace, ReplicaSet replicaSet, Requirement requirement) {
        int[] preference = replicaSet.preference();
        int[] reachable = new int[requirement.parts()];
        int listed = keyspace.sloppy() ? preference.length : replicaSet.count();
        for (int i = 0; i < listed; i++) {
            int part = Quota.partOf(requirement, ring, preference[i]);
            long memberId = Quota.memberAt(ring, preference, i);
            if (part >= 0 && reachable[part] < requirement.replicas(part) && node.isReachable(memberId)) {
                operation.addCandidate(memberId);
                reachable[part]++;
            }
        }
        if (keyspace.sloppy() && operation.candidateCount > 0) {
            Quota.checkHasReplicas("read", ring, requirement);
        } else {
            Quota.checkReachable("read", ring, requirement, reachable);
        }
        operation.sortCandidates(nearness, ring);
        operation.require(ring, requirement, reachable);
    }
}
