package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.DatacenterChanges;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Replication;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.cluster.transfer.Rebalancer;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.config.ByteText;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** {@code RT.DATACENTER}, which {@code ringtail datacenter} sends: adds, removes or gives up a whole data center. */
final class DatacenterCommand {
    private final Call call;
    private final ClusterView cluster;
    private final ClusterNode node;
    private final String name;
    private final Set<String> excepted = new HashSet<>();
    private int replicas;
    private boolean isDryRun;
    private boolean isPartial;

    private DatacenterCommand(Call call, Services services) {
        this.call = call;
        cluster = NodeIds.cluster(services);
        node = NodeIds.member(services);
        name = call.text(2);
    }

    static void register(CommandTable table, Services services) {
        table.add("rt.datacenter", -3, call -> new DatacenterCommand(call, services).run())
                .flags(ADMIN, NOSCRIPT, NO_MULTI, STALE, WORKER)
                .docs(
                        "ringtail",
                        "0.5.0",
                        "O(N), N partitions",
                        "Adds a data center to all keyspaces, removes it, or declares it lost, and tells what changes.",
                        "<ADD | REMOVE | LOSE> name [REPLICAS count] [EXCEPT prefix [EXCEPT prefix ...]] [PARTIAL]"
                                + " [DRYRUN]");
    }

    private void run() {
        readOptions();
        List<String> lines;
        if (call.is(1, "ADD")) {
            lines = add();
        } else if (call.is(1, "REMOVE")) {
            lines = remove();
        } else if (call.is(1, "LOSE")) {
            lines = new DatacenterLoss(node, List.of(name.split(",", -1)), isPartial).run(cluster, isDryRun);
        } else {
            throw CommandException.SYNTAX;
        }
        ReplyValues.write(call.reply(), lines);
    }

    private void readOptions() {
        for (int i = 3; i < call.count(); i++) {
            boolean isOfAdd = call.is(1, "ADD") && i + 1 < call.count();
            if (call.is(i, "DRYRUN")) {
                isDryRun = true;
            } else if (call.is(i, "PARTIAL") && call.is(1, "LOSE")) {
                isPartial = true;
            } else if (call.is(i, "EXCEPT") && isOfAdd) {
                excepted.add(ByteText.of(call.bytes(++i)));
            } else if (call.is(i, "REPLICAS") && isOfAdd) {
                long count = call.integer(++i);
                if (count < 1 || count > Keyspace.MAX_REPLICATION_FACTOR) {
                    throw new CommandException("ERR REPLICAS is 1 to " + Keyspace.MAX_REPLICATION_FACTOR);
                }
                replicas = (int) count;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        for (String each : call.is(1, "LOSE") ? List.of(name.split(",", -1)) : List.of(name)) {
            if (each.isEmpty() || !Replication.isDatacenterName(each)) {
                throw new CommandException("ERR that cannot be the name of a data center");
            }
        }
    }

    private List<String> add() {
        Topology topology = node.ring().topology();
        List<String> lines = change(now -> DatacenterChanges.added(now, name, replicas, excepted));
        lines.add(
                topology.idsIn(name).isEmpty()
                        ? "No node is in " + name + " yet. The keys are copied when nodes with 'datacenter " + name
                                + "' have joined."
                        : "Nodes: " + DatacenterLines.members(topology, topology.idsIn(name)));
        return lines;
    }

    private List<String> remove() {
        Ring ring = node.ring();
        List<Long> ids = ring.topology().idsIn(name);
        List<Long> dead =
                ids.stream().filter(DatacenterLoss.isSilent(node)::test).toList();
        if (!ring.topology().electorate().isQuorum(id -> !dead.contains(id))
                || !Rebalancer.canDoWithout(ring, dead::contains)) {
            throw new CommandException(
                    "ERR too many nodes of " + name + " are down to remove it in order. Start them, or"
                            + " give them up with RT.DATACENTER LOSE (ringtail datacenter lose)");
        }
        List<String> lines = change(now -> DatacenterChanges.removed(now, name));
        if (!ids.isEmpty()) {
            lines.add("Leaving: " + DatacenterLines.members(ring.topology(), ids));
        }
        if (!dead.isEmpty()) {
            lines.add("Lost: weak and sloppy writes that had reached only the nodes that are down.");
        }
        if (!isDryRun) {
            dead.forEach(node.rebalancer()::giveUp);
        }
        return lines;
    }

    private List<String> change(UnaryOperator<Topology> change) {
        Topology now = node.ring().topology();
        List<String> lines = DatacenterLines.ofChange(now, change);
        if (!isDryRun) {
            ClusterChanges.propose(cluster, false, change);
        }
        return lines;
    }
}
