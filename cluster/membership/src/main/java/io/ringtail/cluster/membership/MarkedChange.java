package io.ringtail.cluster.membership;

import io.ringtail.cluster.register.TopologyProposer;
import io.ringtail.cluster.topology.Electorate;
import io.ringtail.cluster.topology.Topology;
import org.jspecify.annotations.Nullable;

/**
 * Any change, followed by the choice of who votes in the new epoch: see {@link Electorate}. The mark is set only while
 * it is needed, so that older programs can read all other topologies. A new epoch keeps the catalog.
 * Confined to the control loop.
 */
record MarkedChange(TopologyProposer.Change change, SpokenVersions versions) implements TopologyProposer.Change {
    @Override
    public @Nullable Topology next(Topology now, boolean mayMove) {
        Topology next = change.next(now, mayMove);
        if (next == null || next.epoch() == now.epoch()) {
            return next;
        }
        return next.withCatalog(now.catalog())
                .withOnlyOwnersVoting(next.electorate().needsMark() && canMark(next, versions));
    }

    @Override
    public boolean hidesData(Topology now, Topology next) {
        return change.hidesData(now, next);
    }

    static boolean canMark(Topology topology, SpokenVersions versions) {
        return versions.isUnderstood(topology.withOnlyOwnersVoting(true));
    }
}
