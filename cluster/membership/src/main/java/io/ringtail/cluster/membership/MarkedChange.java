package io.ringtail.cluster.membership;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.register.TopologyProposer;
import io.ringtail.cluster.topology.Electorate;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.topology.TopologyCodec;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Any change, followed by the choice of who votes in the new epoch: see {@link Electorate}. The mark is set only while
 * it is needed, so that older programs can read all other topologies. A new epoch keeps the catalog, and says
 * when keys have last got other shards. Confined to the control loop.
 */
record MarkedChange(TopologyProposer.Change change, SpokenVersions versions) implements TopologyProposer.Change {
    @Override
    public @Nullable Topology next(Topology now, boolean mayMove) {
        Topology next = change.next(now, mayMove);
        if (next == null || next.epoch() == now.epoch()) {
            return next;
        }
        boolean reshards = next.usesDatacenters()
                && Math.max(versions.reached(), TopologyCodec.versionOf(next)) >= ProtocolVersion.HOMES_AND_LOSSES
                && Placement.reshards(now, next);
        return next.withCatalog(now.catalog())
                .withShardsEpoch(reshards ? next.epoch() : now.shardsEpoch())
                .withOnlyOwnersVoting(next.electorate().needsMark() && canMark(next, versions));
    }

    @Override
    public boolean hidesData(Topology now, Topology next) {
        return change.hidesData(now, next);
    }

    @Override
    public boolean isQuorum(Topology now, LongPredicate hasGranted) {
        return change.isQuorum(now, hasGranted);
    }

    static boolean canMark(Topology topology, SpokenVersions versions) {
        return versions.isUnderstood(topology.withOnlyOwnersVoting(true));
    }
}
