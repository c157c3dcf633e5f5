package io.ringtail.cluster.membership;

import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The topology with which a survivor goes on alone when its cluster has lost the majority for good.
 *
 * <p>No quorum has decided it, so it must not pass for an epoch of the old cluster. It is the first topology of a
 * cluster with another id, and nodes of different clusters refuse each other in the handshake.
 */
final class Secession {
    /**
     * The old cluster may have gone on unseen. Its requests that are still under way must be stale here, so the new
     * epoch is far beyond its epochs.
     */
    private static final long EPOCHS_SKIPPED = 1_000_000;

    private Secession() {}

    /** @param configured the survivor at the address that it has now */
    static Topology of(Topology old, Member configured, RandomGenerator random) {
        Member known = old.members().get(old.indexOf(configured.id()));
        Member survivor = configured.withWeight(known.weight()).withDatacenter(known.datacenter());
        return new Topology(
                        random.nextLong(1, Long.MAX_VALUE),
                        old.clusterName(),
                        old.epoch() + EPOCHS_SKIPPED,
                        List.of(survivor),
                        new int[old.partitions()],
                        old.keyspaces())
                .placed();
    }
}
