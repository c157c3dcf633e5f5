package io.ringtail.server.command.cluster;

import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.protocol.Printable;
import io.ringtail.server.command.CommandException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Whether a node may go on as a cluster of its own, and what is lost if it does. Immutable.
 *
 * @param isUp whether a member is heard of
 * @param mayHaveForgotten whether the node has amnesia
 */
record Recovery(Ring ring, long selfId, LongPredicate isUp, boolean mayHaveForgotten) {
    /** Members that are named in one line. */
    private static final int NAMED_MAX = 10;

    /** @throws CommandException if the cluster can go on as it is */
    void requireLostMajority() {
        if (ring.hasOnly(selfId)) {
            throw new CommandException("ERR this node is a cluster of its own already, so there is nothing to recover");
        }
        if (ring.topology().electorate().isQuorum(isUp)) {
            throw new CommandException("ERR a majority of the nodes is up, so nothing is recovered. Start the dead"
                    + " nodes, with empty data directories if need be, or use RT.REMOVE");
        }
    }

    /** The data centers of the members that are down; empty unless these are whole, and several members are up. */
    List<String> deadDatacenters() {
        Map<Boolean, List<String>> byLife = ring.topology().members().stream()
                .collect(Collectors.partitioningBy(
                        member -> isUp.test(member.id()), Collectors.mapping(Member::datacenter, Collectors.toList())));
        List<String> living = Objects.requireNonNull(byLife.get(true));
        List<String> dead = Objects.requireNonNull(byLife.get(false));
        return living.size() > 1 && Collections.disjoint(living, dead)
                ? dead.stream().distinct().toList()
                : List.of();
    }

    /** @throws CommandException if some keys have no replica on this node */
    void requireAllKeys() {
        List<String> missing = missingKeys();
        if (!missing.isEmpty()) {
            throw new CommandException("ERR this node lacks " + missing.getFirst()
                    + ". Restore a backup, or give them up with PARTIAL (ringtail recover --partial)");
        }
    }

    /** Lines for the operator. */
    List<String> consequences() {
        List<String> lines = new ArrayList<>();
        lines.add("Kept: the data of this node, and the keyspaces, users and functions that it knows.");
        lines.add("Lost: writes and deletions that had reached only other nodes, even acknowledged ones.");
        if (mayHaveForgotten) {
            lines.add("Lost: what this node has forgotten in a power cut, or lacks because it is a copy.");
        }
        missingKeys().forEach(keys -> lines.add("Lost: " + keys + ", because this node is no replica of them."));
        List<Member> others = ring.topology().members().stream()
                .filter(member -> member.id() != selfId)
                .toList();
        lines.add("Shut out: "
                + others.stream().limit(NAMED_MAX).map(this::describe).collect(Collectors.joining(", "))
                + (others.size() > NAMED_MAX ? " and " + (others.size() - NAMED_MAX) + " more." : "."));
        lines.add("Empty their data directories before you start them. With the old ones they cannot join, but a"
                + " majority of them would serve the old data to clients.");
        return lines;
    }

    private String describe(Member member) {
        return member.name() + " at " + Printable.line(member.host()) + ":" + member.clientPort()
                + (isUp.test(member.id()) ? " (still running)" : "");
    }

    /** One entry for each keyspace of which this node lacks partitions. A partition under way has not arrived yet. */
    private List<String> missingKeys() {
        Topology topology = ring.topology();
        int self = topology.indexOf(selfId);
        List<String> missing = new ArrayList<>();
        for (Keyspace keyspace : topology.keyspaces()) {
            long count = IntStream.range(0, topology.partitions())
                    .filter(partition -> !ring.replicasOf(keyspace, partition).isBefore(self))
                    .count();
            if (count > 0) {
                missing.add(Math.ceilDiv(100 * count, topology.partitions()) + " % of the keys "
                        + (keyspace.prefix().isEmpty()
                                ? "of the default keyspace"
                                : "with the prefix " + Printable.line(keyspace.prefix())));
            }
        }
        return missing;
    }
}
