package io.ringtail.cluster.settle;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Which keys of a copied data directory have to go, by what other members report. A key goes only if the copy is
 * {@linkplain Horizon#outdates outdated}, and another replica of the key has a later state. So the only replica of a
 * key keeps it, and so does the newest of several copies. Immutable.
 */
public final class CopyVerdict {
    private final Ring ring;
    private final long selfId;
    private final Horizon copy;
    private final Map<Long, HorizonReport> reports;
    private final Horizon latest;
    private final boolean isOutdated;

    /** @param reports by member, all of the ring's epoch */
    public CopyVerdict(Ring ring, long selfId, Horizon copy, Map<Long, HorizonReport> reports) {
        this.ring = ring;
        this.selfId = selfId;
        this.copy = copy;
        this.reports = Map.copyOf(reports);
        latest = reports.values().stream().map(HorizonReport::horizon).reduce(Horizon.NONE, Horizon::max);
        isOutdated = reports.values().stream().anyMatch(each -> each.horizon().outdates(copy));
    }

    public Horizon latest() {
        return latest;
    }

    public boolean isOutdated() {
        return isOutdated;
    }

    /**
     * Whether the members that have not reported can be done without. A member that is no copy knows the horizon of
     * the whole cluster. A silent member that is being removed has been given up.
     */
    public boolean isConclusive() {
        if (!isOutdated && reports.values().stream().anyMatch(each -> !each.isCopy())) {
            return true;
        }
        Topology topology = ring.topology();
        int self = topology.indexOf(selfId);
        LongPredicate isAwaited =
                id -> !reports.containsKey(id) && !topology.transition().isLeaving(id);
        return topology.keyspaces().stream()
                .allMatch(keyspace -> IntStream.range(0, topology.partitions())
                        .filter(partition ->
                                ring.replicasOf(keyspace, partition).contains(self))
                        .allMatch(partition ->
                                otherReplicas(keyspace, partition).noneMatch(isAwaited) || drops(keyspace, partition)));
    }

    public boolean drops(Key key) {
        return drops(
                ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize()),
                ring.topology().partitionOf(key.token()));
    }

    public boolean dropsAnyOf(int partition) {
        return ring.topology().keyspaces().stream().anyMatch(keyspace -> drops(keyspace, partition));
    }

    private boolean drops(Keyspace keyspace, int partition) {
        return isOutdated && otherReplicas(keyspace, partition).anyMatch(id -> hasLaterState(id, partition));
    }

    private boolean hasLaterState(long memberId, int partition) {
        HorizonReport report = reports.get(memberId);
        return report != null
                && (!report.isCopy()
                        || (report.horizon().outdates(copy) && !report.missing().get(partition)));
    }

    private LongStream otherReplicas(Keyspace keyspace, int partition) {
        ReplicaSet replicas = ring.replicasOf(keyspace, partition);
        return Arrays.stream(replicas.preference(), 0, replicas.countBefore())
                .mapToLong(index -> ring.topology().members().get(index).id())
                .filter(id -> id != selfId);
    }
}
