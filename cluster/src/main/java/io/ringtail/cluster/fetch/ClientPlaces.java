package io.ringtail.cluster.fetch;

import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.route.Places;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.shard.Shard;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.record.Key;
import java.util.Objects;

/** The leaders and primaries that one event loop reaches now, at the levels of one client. Confined to the loop. */
final class ClientPlaces implements Places {

    private final Peers peers;
    private final Leadership leadership;
    private final ClientState client;

    ClientPlaces(Peers peers, ClientState client) {
        this.peers = peers;
        this.leadership = peers.leaders().node;
        this.client = client;
    }

    @Override
    public boolean isLed(Key key, boolean writes) {
        return leadership.isActive()
                && leadership.shards().isStrict(key, writes ? client.writeLevel() : client.readLevel(), writes);
    }

    @Override
    public boolean isClearingLed() {
        return leadership.isActive() && !leadership.shards().allStrict().isEmpty();
    }

    @Override
    public boolean shareLock(Key one, Key other) {
        return one.slot() == other.slot()
                && leadership.shards().of(one) == leadership.shards().of(other);
    }

    @Override
    public boolean isReplicaOf(Key key) {
        return peers.isReplicaOf(peers.ringView().ring(), key);
    }

    @Override
    public boolean keepsSiblings(Key key) {
        Ring ring = peers.ringView().ring();
        return ring.anyKeepsSiblings() && keyspace(ring, key).keepsSiblings();
    }

    private static Keyspace keyspace(Ring ring, Key key) {
        return ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize());
    }

    @Override
    public long leader(Key key) {
        Shard shard = leadership.shards().of(key);
        long leader = leader(shard);
        RequestTrace trace = client.trace();
        if (trace != null) {
            Claim.trace(trace, leadership.routes().of(shard));
        }
        if (leader == NOBODY) {
            peers.quorums().checkWritable(key, ConsistencyLevel.QUORUM);
        }
        return leader;
    }

    long leader(Shard shard) {
        Claim claim = peers.leaders().leader(leadership.routes(), shard);
        return claim == null ? NOBODY : claim.memberId() == peers.selfId() ? SELF : claim.memberId();
    }

    /** While all is well, jobs of all levels meet at the leader's lock. */
    @Override
    public long primary(Key key, boolean needsReplica) {
        boolean mayFollow =
                leadership.isActive() && !peers.ringView().ring().datacenters().areSeveral();
        long leader = mayFollow ? leader(leadership.shards().of(key)) : NOBODY;
        return leader == NOBODY ? firstInReach(key, needsReplica) : leader;
    }

    /** The first member of the key's preference list that can be reached. */
    long firstInReach(Key key, boolean needsReplica) {
        Ring ring = peers.ringView().ring();
        Keyspace keyspace = keyspace(ring, key);
        ReplicaSet replicas = ring.replicas(keyspace, key.token());
        int[] preference = replicas.preference();
        // A node that stands in does not hold what it writes, and could not tell which of its own writes it has seen.
        boolean mayStandIn = keyspace.sloppy() && !keyspace.keepsSiblings() && !needsReplica;
        int listed = mayStandIn ? preference.length : replicas.count();
        ConsistencyLevel level = Objects.requireNonNullElse(client.writeLevel(), keyspace.writeLevel());
        // What need not wait for another data center is not carried out there.
        boolean stays = level.scope() == ConsistencyLevel.Scope.LOCAL
                && ring.datacenters().areSeveral();
        int here = stays ? ring.datacenterOf(peers.selfId()) : 0;
        for (int i = 0; i < listed; i++) {
            if (stays && ring.datacenters().of(preference[i]) != here) {
                continue;
            }
            long memberId = ring.topology().members().get(preference[i]).id();
            if (memberId == peers.selfId()) {
                return SELF;
            }
            if (peers.reachability().isReachable(memberId)) {
                return memberId;
            }
        }
        throw new QuorumException(
                stays
                        ? "NOREPLICAS none of the key's replicas in data center '"
                                + ring.datacenters().name(here) + "' can be reached, if it has any"
                        : "NOREPLICAS none of the key's " + listed + " replicas can be reached");
    }
}
