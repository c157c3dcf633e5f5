package io.ringtail.server.command.cluster;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.DatacenterChanges;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.service.ClusterView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Whether the other nodes may go on without some data centers, and what is lost if they do. Immutable. */
final class DatacenterLoss {
    private static final String PARTIAL = "PARTIAL (--partial)";

    private final ClusterNode node;
    private final Ring ring;
    private final Topology topology;
    private final LongPredicate isSilent;
    private final boolean isPartial;
    private final Set<Long> lost = new TreeSet<>();

    /** The survivors that are down, if the others cannot go on without them. */
    private final List<Long> missed;

    /**
     * @param isPartial whether keys without a surviving replica, and the {@link #missed} nodes, are given up too
     * @throws CommandException if a data center is not known, or still answers
     */
    DatacenterLoss(ClusterNode node, List<String> names, boolean isPartial) {
        this.node = node;
        this.isPartial = isPartial;
        ring = node.ring();
        topology = ring.topology();
        isSilent = isSilent(node);
        for (String name : names) {
            List<Long> ids = topology.idsIn(name);
            if (ids.isEmpty() || ids.contains(node.selfId())) {
                throw new CommandException(
                        ids.isEmpty()
                                ? "ERR no node is in data center " + name
                                : "ERR this node is in " + name + ": send the command to a survivor");
            }
            List<Long> heard = ids.stream().filter(id -> !isSilent.test(id)).toList();
            if (!heard.isEmpty()) {
                throw new CommandException(
                        "ERR " + name + " is not lost. Stop the nodes that still answer, or remove it in order: "
                                + DatacenterLines.members(topology, heard));
            }
            lost.addAll(ids);
        }
        boolean hasQuorum = topology.electorate().isQuorum(isSilent.negate());
        boolean isRepeated = lost.stream().allMatch(topology::shutsOut);
        missed = topology.electorate().voters().stream()
                .filter(id -> (!hasQuorum || isRepeated) && !lost.contains(id) && isSilent.test(id))
                .toList();
        if (isPartial) {
            lost.addAll(missed);
        }
    }

    /** A survivor may suspect the others without a second node that agrees. */
    static LongPredicate isSilent(ClusterNode node) {
        Liveness liveness = node.liveness();
        Topology topology = node.ring().topology();
        return id -> liveness.isDown(id) || liveness.isSuspected(id) || topology.shutsOut(id);
    }

    /** Returns lines for the operator. */
    List<String> run(ClusterView cluster, boolean isDryRun) {
        List<String> lines = DatacenterLines.ofChange(topology, now -> DatacenterChanges.lost(now, lost, false));
        topology.keyspaces().forEach(keyspace -> lines.addAll(losses(keyspace)));
        lines.add("Kept: all other nodes, with all their data.");
        lines.add("Shut out: " + DatacenterLines.members(topology, lost));
        lines.add("If they still run, they serve their own clients until they reach a survivor. Never give up this side"
                + " there.");
        String obstacle = isPartial ? null : obstacle();
        if (obstacle != null && !isDryRun) {
            throw new CommandException("ERR " + obstacle);
        } else if (obstacle != null) {
            lines.add("Refused: " + obstacle);
        } else if (!isDryRun) {
            ClusterChanges.decide(cluster, answer -> node.membership().lose(lost, answer));
        }
        return lines;
    }

    private @Nullable String obstacle() {
        if (!missed.isEmpty()) {
            return "all survivors are needed. Start these, or give them up with " + PARTIAL + ": "
                    + DatacenterLines.members(topology, missed);
        }
        return topology.keyspaces().stream()
                .filter(keyspace -> percent(keyspace, ReplicaSet::countBefore) > 0)
                .findFirst()
                .map(keyspace -> "no survivor has " + percent(keyspace, ReplicaSet::countBefore)
                        + " % of the keys of keyspace " + DatacenterLines.name(keyspace)
                        + ". Restore a backup, or give them up with " + PARTIAL + ".")
                .orElse(null);
    }

    private List<String> losses(Keyspace keyspace) {
        String where = "Lost in keyspace " + DatacenterLines.name(keyspace) + ": ";
        List<String> lines = new ArrayList<>();
        long gone = percent(keyspace, ReplicaSet::countBefore);
        if (gone > 0) {
            lines.add(where + gone + " % of the keys, which have no other replica.");
        }
        if (gone > 0 && topology.transition().isMoving()) {
            lines.add("Those of them that were just being copied may stay, whole or in part. Run RT.REPAIR, and check"
                    + " them.");
        }
        if (gone == 100) {
            return lines;
        }
        if (keyspace.sloppy()) {
            lines.add(where + "writes that had reached only the lost nodes, at any level.");
        } else if (percent(keyspace, DatacenterLoss::leastCopies) > 0) {
            lines.add(where + "writes that had reached only the lost nodes, even at QUORUM. They were a majority.");
        } else if (percent(keyspace, _ -> 1) > 0) {
            lines.add(where + "no write at QUORUM or EACH_QUORUM; weaker writes that had reached only the lost nodes.");
        }
        return lines;
    }

    /** Of a write at {@code QUORUM}, also if it is from before an earlier loss. */
    private static int leastCopies(ReplicaSet replicas) {
        return Math.min(replicas.countBefore() / 2, replicas.countBefore() - replicas.survivorsNeeded()) + 1;
    }

    /** The share of a keyspace's partitions that lose at least some number of their replicas. */
    private long percent(Keyspace keyspace, ToIntFunction<ReplicaSet> least) {
        long count = IntStream.range(0, topology.partitions())
                .mapToObj(partition -> ring.replicasOf(keyspace, partition))
                .filter(replicas -> Arrays.stream(replicas.preference(), 0, replicas.countBefore())
                                .filter(member -> lost.contains(
                                        topology.members().get(member).id()))
                                .count()
                        >= Math.max(1, least.applyAsInt(replicas)))
                .count();
        return Math.ceilDiv(100 * count, topology.partitions());
    }
}
