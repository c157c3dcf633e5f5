package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.antientropy.CompareMessage.Group;
import io.ringtail.cluster.replica.ReplicaClock;
import io.ringtail.cluster.ring.RingView;
import java.util.Arrays;
import java.util.stream.Stream;

/** This node as one side of comparisons, whoever has begun them. Safe for concurrent use. */
record LocalReplica(RingView ringView, ReplicaClock clock, LeafHashes leaves, RangeReader reader, RepairedData data) {
    /** Brings the kept hashes of some groups up to date. Returns false if that takes more calls, later. */
    boolean refresh(Stream<Group> groups) {
        return leaves.refresh(groups.filter(this::isKept).map(Group::node).toList());
    }

    /** Whether the descendants of a group are leaves, or lie above them. Smaller ranges are hashed on demand. */
    boolean isKept(Group group) {
        return group.node().depth() + group.bits() <= leaves.leafBits();
    }

    /** Fills in this node's hashes of a group's descendants. Returns how many keys it has read for that. */
    int hash(Group group, int share, long[] hashes) {
        if (!isKept(group)) {
            return reader.hashBelow(group.node(), group.bits(), share, hashes);
        }
        Arrays.setAll(hashes, i -> leaves.hash(group.child(i), share));
        return 0;
    }
}
