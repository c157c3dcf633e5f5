package io.ringtail.server.command.service;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import java.util.stream.IntStream;

/** The keys that one node looks after: those of which it is the first replica that is not down. Immutable. */
public record OwnShare(Ring ring, Liveness liveness, long selfId) {
    public static OwnShare of(ClusterNode node) {
        return new OwnShare(node.ring(), node.liveness(), node.selfId());
    }

    public Keyspace keyspace(Key key) {
        return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    public boolean has(Keyspace keyspace, Key key) {
        return has(keyspace, key.token());
    }

    public boolean has(Keyspace keyspace, long token) {
        return isFirst(ring.replicas(keyspace, token));
    }

    /** Of all partitions, from 0 to 1. */
    public double part(Keyspace keyspace) {
        int partitions = ring.topology().partitions();
        return IntStream.range(0, partitions).filter(each -> isFirst(ring.replicasOf(keyspace, each))).count()
                / (double) partitions;
    }

    /** Whether this node is a replica of a partition, first or not. A replica that is still being filled is none. */
    public boolean isReplica(Keyspace keyspace, int partition) {
        ReplicaSet replicas = ring.replicasOf(keyspace, partition);
        return IntStream.of(replicas.preference())
                .limit(replicas.countBefore())
                .anyMatch(index -> ring.topology().members().get(index).id() == selfId);
    }

    private boolean isFirst(ReplicaSet replicas) {
        for (int i = 0; i < replicas.countBefore(); i++) {
            long id = ring.topology().members().get(replicas.preference()[i]).id();
            if (id == selfId || !liveness.isDown(id)) {
                return id == selfId;
            }
        }
        return false;
    }
}
