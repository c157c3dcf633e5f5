package io.ringtail.cluster.fetch;

import io.ringtail.cluster.leader.Leaders;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.message.VersionGate;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.Reachability;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.ring.RingView;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.transport.Loop;
import io.ringtail.engine.record.Key;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One event loop's way to the other nodes, as far as commands need it. Immutable; {@code quorums} and
 * {@code requests} are confined to {@code loop}.
 *
 * @param refusal why this node serves no data, as an error reply; null when it does
 */
public record Peers(
        long selfId,
        Loop loop,
        Quorums quorums,
        RingView ringView,
        Reachability reachability,
        Leaders leaders,
        PeerRequests requests,
        Supplier<@Nullable String> refusal,
        VersionGate versions) {

    /** What this node knows of all shards. */
    public LocalShards local() {
        return leaders.at.node;
    }

    /** Whether writes of a key at a level go through its leader. */
    public boolean isLed(Key key, @Nullable ConsistencyLevel level) {
        return local().isLed(key, level, true);
    }

    /** Whether all members know entries whose changes are in chunks. */
    public boolean takeChunks() {
        return versions.hasReached(ProtocolVersion.CHUNKS);
    }

    /** Whether all members merge an element of a set or a hash, whatever its entry says of the records. */
    public boolean mergeElements() {
        return versions.hasReached(ProtocolVersion.MERGED_ELEMENTS);
    }

    public boolean isReplicaOf(Ring ring, Key key) {
        return anyReplica(ring, key, id -> id == selfId);
    }

    /** How many of so many copies are on nodes beyond the first. */
    public int others(int copies) {
        return Math.clamp(copies - 1L, 0, ringView.ring().topology().members().size() - 1);
    }

    /** Whether the id of some replica of a key is as wanted. */
    boolean anyReplica(Ring ring, Key key, LongPredicate wanted) {
        Keyspace keyspace = ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        for (int i = 0; i < replicas.count(); i++) {
            if (wanted.test(
                    ring.topology().members().get(replicas.preference()[i]).id())) {
                return true;
            }
        }
        return false;
    }
}
