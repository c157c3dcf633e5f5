package io.ringtail.server.command.cluster;

import static io.ringtail.server.command.CommandFlag.ADMIN;
import static io.ringtail.server.command.CommandFlag.LOADING;
import static io.ringtail.server.command.CommandFlag.NOSCRIPT;
import static io.ringtail.server.command.CommandFlag.NO_MULTI;
import static io.ringtail.server.command.CommandFlag.STALE;
import static io.ringtail.server.command.CommandFlag.WORKER;

import io.ringtail.cluster.gossip.Liveness;
import io.ringtail.cluster.gossip.MemberState;
import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.membership.Seed;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transfer.TransferStatus;
import io.ringtail.engine.record.HashSlot;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Concern;
import io.ringtail.server.command.HelpText;
import io.ringtail.server.command.service.Arguments;
import io.ringtail.server.command.service.ClusterMap;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.Fields;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.command.service.ReplyValues;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.command.service.Subcommands;
import io.ringtail.server.peer.PeerMetrics;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * {@code CLUSTER}: what clients and tools ask of a cluster, from the topology, gossip and links of this node, rendered
 * by {@link ClusterMap}. A node that is its cluster's only one gives the address that the client itself has reached, as
 * its own may not be known. One that has not been let in says that it serves no slot.
 *
 * <p>Safe for concurrent use.
 */
public record ClusterCommands(Services services) {
    /** An empty array. */
    private static final byte[] NOTHING = "*0\r\n".getBytes(StandardCharsets.US_ASCII);

    public static void register(CommandTable table, Services services) {
        ClusterCommands commands = new ClusterCommands(services);
        Subcommands cluster = Subcommands.of(table, "cluster", "cluster", "3.0.0", "About the cluster.")
                .each("O(1)", LOADING, STALE);
        for (String byHand : List.of("addslots", "addslotsrange", "delslots", "delslotsrange", "replicate", "setslot")) {
            cluster.add(byHand, -3, ClusterCommands::slotsByHand, "Is refused: nodes share the slots by themselves.",
                    "argument [argument ...]")
                    .flags(ADMIN, NOSCRIPT);
        }
        cluster.add("reset", -2, _ -> {
            throw new CommandException("ERR a node is not reset: use RT.LEAVE, and start it with an empty data-dir");
        }, "Is refused: a node leaves with RT.LEAVE.", "[HARD|SOFT]").flags(ADMIN, NOSCRIPT);
        cluster.add("count-failure-reports", 3, commands::failureReports, "Counts the nodes that suspect a node.",
                "node-id");
        cluster.add("countkeysinslot", 3, commands::countKeys, "Counts the keys of a slot.", "slot")
                .flags(WORKER, CommandFlag.USES_DATABASE)
                .concern(Concern.always(Concern.Subject.READ_KEYS));
        cluster.add("forget", 3, commands::forget, "Removes a node that owns nothing from the cluster.", "node-id")
                .flags(ADMIN, NOSCRIPT, NO_MULTI, WORKER);
        cluster.add("getkeysinslot", 4, commands::keys, "Answers keys of a slot.", "slot count")
                .flags(WORKER, CommandFlag.USES_DATABASE)
                .concern(Concern.always(Concern.Subject.READ_KEYS));
        cluster.add("info", 2, commands::info, "Describes the cluster.", "");
        cluster.add("keyslot", 3, ClusterCommands::keyslot, "Answers a key's slot.", "key");
        cluster.add("links", 2, commands::links, "Lists links to other nodes.", "");
        cluster.add("meet", -4, commands::meet, "Has this node and another be in one cluster.",
                "ip port [cluster-bus-port]")
                .flags(ADMIN, NOSCRIPT, NO_MULTI, WORKER);
        cluster.add("myid", 2, call -> call.reply().bulk(services.runId()), "Answers the node's id.", "");
        cluster.add("myshardid", 2, call -> call.reply().bulk(services.runId()), "Answers the shard's id.", "");
        cluster.add("nodes", 2, commands::nodes, "Lists the nodes.", "");
        cluster.add("replicas", 3, commands::replicas, "Lists the nodes that have what a node stands first in.",
                "node-id");
        cluster.add("shards", 2, commands::shards, "Lists the slots by their replicas.", "");
        cluster.add("slaves", 3, commands::replicas, "Lists the nodes that have what a node stands first in.",
                "node-id");
        SlotStatsCommand.addTo(cluster.container(), services);
        cluster.add("slots", 2, commands::slots, "Says which nodes have which slots.", "");
        HelpText.addTo(cluster.container());
    }

    /** The cluster, when there are others or this node is none of its members; null when it is alone. */
    private @Nullable ClusterView others() {
        ClusterView cluster = services.data().cluster();
        return cluster == null || (cluster.node().isMember() && cluster.node().isAlone()) ? null : cluster;
    }

    private ClusterMap map(ClusterView cluster) {
        return services.maps().now(cluster);
    }

    private static void keyslot(Call call) {
        call.reply().integer(HashSlot.of(call.request().array(), call.request().offset(2), call.request().size(2)));
    }

    private static int slot(Call call, int index) {
        long slot = Arguments.integer(call, index, "ERR Invalid or out of range slot");
        if (slot < 0 || slot >= HashSlot.COUNT) {
            throw new CommandException("ERR Invalid slot");
        }
        return (int) slot;
    }

    /** A node that is no member would answer from its own store. */
    static void checkIsMember(Services services) {
        ClusterView cluster = services.data().cluster();
        if (cluster != null && cluster.node().refusal() instanceof String refusal) {
            throw new CommandFailure(refusal);
        }
    }

    private RecordCursor scan(Call call, int slot) {
        checkIsMember(services);
        return call.data().scan(call.database(), HashSlot.firstToken(slot), HashSlot.lastToken(slot));
    }

    private void countKeys(Call call) {
        long count = 0;
        try (RecordCursor cursor = scan(call, slot(call, 2))) {
            while (cursor.next()) {
                count++;
            }
        }
        call.reply().integer(count);
    }

    private void keys(Call call) {
        int slot = slot(call, 2);
        long max = call.integerAtLeast(3, 0, "ERR Invalid number of keys");
        List<byte[]> keys = new ArrayList<>();
        try (RecordCursor cursor = scan(call, slot)) {
            while (keys.size() < max && cursor.next()) {
                keys.add(cursor.key().userKey());
            }
        }
        ReplyValues.write(call.reply(), keys);
    }

    private void info(Call call) {
        ClusterView cluster = others();
        if (cluster == null) {
            call.reply().verbatim("txt", info(HashSlot.COUNT, HashSlot.COUNT, 0, 0, 1, 1, 1, 0, 0));
            return;
        }
        long sent = cluster.sumOfLinks(link -> link.messagesOut.sum());
        long received = cluster.sumOfLinks(link -> link.messagesIn.sum());
        if (!cluster.node().isMember()) {
            call.reply().verbatim("txt", info(0, 0, 0, 0, 1, 0, 0, sent, received));
            return;
        }
        ClusterMap map = map(cluster);
        Ring ring = map.ring();
        call.reply()
                .verbatim(
                        "txt",
                        info(HashSlot.COUNT, map.slotsOk, map.slotsSuspected, map.slotsFailed,
                                ring.topology().members().size(), map.owners, ring.epoch(), sent, received));
    }

    private static String info(
            int assigned, int ok, int suspected, int failed, int known, int size, long epoch, long sent, long received) {
        boolean isOk = assigned > 0 && failed == 0;
        return "cluster_state:" + (isOk ? "ok" : "fail")
                + "\r\ncluster_slots_assigned:" + assigned
                + "\r\ncluster_slots_ok:" + ok
                + "\r\ncluster_slots_pfail:" + suspected
                + "\r\ncluster_slots_fail:" + failed
                + "\r\ncluster_known_nodes:" + known
                + "\r\ncluster_size:" + size
                + "\r\ncluster_current_epoch:" + epoch
                + "\r\ncluster_my_epoch:" + epoch
                + "\r\ncluster_stats_messages_sent:" + sent
                + "\r\ncluster_stats_messages_received:" + received
                + "\r\ntotal_cluster_links_buffer_limit_exceeded:0\r\n";
    }

    private String host(Call call) {
        return NodeIds.host(services.maps().tcpAddressFor(call.session()));
    }

    /** Where clients that know clusters find this node, which is alone. */
    private int port(Call call) {
        ClusterView cluster = services.data().cluster();
        if (cluster != null && cluster.node().clusterClientPort() != 0) {
            return cluster.node().clusterClientPort();
        }
        String local = services.maps().tcpAddressFor(call.session());
        return Integer.parseInt(local.substring(local.lastIndexOf(':') + 1));
    }

    /**
     * Where other nodes find this one, which tools give to {@code MEET}; 0, as Redis has it for unknown, before it is a
     * member of anything.
     */
    private int nodePort() {
        ClusterView cluster = services.data().cluster();
        return cluster == null || !cluster.node().isMember() ? 0 : cluster.node().ring().topology().members().getFirst().nodePort();
    }

    private void nodes(Call call) {
        ClusterView cluster = others();
        if (cluster != null && cluster.node().isMember()) {
            call.reply().verbatim("txt", map(cluster).nodes());
            return;
        }
        String slots = cluster == null ? " 0-" + (HashSlot.COUNT - 1) : "";
        call.reply()
                .verbatim(
                        "txt",
                        services.runId() + " " + host(call) + ":" + port(call) + "@" + nodePort()
                                + " myself,master - 0 0 " + (cluster == null ? 1 : 0) + " connected" + slots + "\n");
    }

    private void slots(Call call) {
        ClusterView cluster = others();
        if (cluster != null) {
            answer(call, cluster.node().isMember() ? map(cluster).slots() : NOTHING);
            return;
        }
        ReplyValues.write(call.reply(), List.of(List.of(0, HashSlot.COUNT - 1, alone(call, 0).inSlots())));
    }

    private ClusterMap.Node alone(Call call, long offset) {
        return new ClusterMap.Node(services.runId(), host(call), port(call), offset, false);
    }

    private void shards(Call call) {
        ClusterView cluster = others();
        if (cluster != null) {
            answer(call, cluster.node().isMember() ? map(cluster).shards(call.reply().protocolVersion()) : NOTHING);
            return;
        }
        Fields node = alone(call, services.data().statistics().bytesWritten()).inShards("master");
        Fields shard = new Fields().add("slots", List.of(0, HashSlot.COUNT - 1)).add("nodes", List.of(node));
        ReplyValues.write(call.reply(), List.of(shard));
    }

    private static void answer(Call call, byte[] rendered) {
        call.reply().raw(rendered, 0, rendered.length);
    }

    private static CommandException unknownNode(Call call) {
        return new CommandException("ERR Unknown node " + call.quoted(2));
    }

    /** The index of the member that argument 2 names. */
    private static int member(ClusterMap map, Call call) {
        int index = map.ring().topology().indexOf(NodeIds.parseOrZero(call.quoted(2)));
        if (index < 0) {
            throw unknownNode(call);
        }
        return index;
    }

    private void checkSelf(Call call) {
        if (NodeIds.parseOrZero(call.quoted(2)) != services.data().nodeId()) {
            throw unknownNode(call);
        }
    }

    private void replicas(Call call) {
        ClusterView cluster = others();
        if (cluster == null) {
            checkSelf(call);
            call.reply().arrayHeader(0);
            return;
        }
        ClusterMap map = map(cluster);
        ReplyValues.write(call.reply(), map.replicasOf(member(map, call)));
    }

    private void failureReports(Call call) {
        ClusterView cluster = others();
        if (cluster == null) {
            checkSelf(call);
            call.reply().integer(0);
            return;
        }
        ClusterMap map = map(cluster);
        long id = map.ring().topology().members().get(member(map, call)).id();
        Liveness liveness = cluster.node().liveness();
        long count = 0;
        for (MemberState state : liveness.states()) {
            // What one that is down itself has last said of others is of no weight any more.
            if (state.id() != id && !liveness.isDown(state.id()) && state.suspects().contains(id)) {
                count++;
            }
        }
        call.reply().integer(count);
    }

    /** One for each other member, for the connections of all loops in both directions. */
    private void links(Call call) {
        List<Fields> found = new ArrayList<>();
        ClusterView cluster = others();
        if (cluster != null) {
            Map<Long, PeerMetrics.Link> links = cluster.traffic().links();
            for (Member member : cluster.node().ring().topology().members()) {
                if (links.get(member.id()) instanceof PeerMetrics.Link link) {
                    boolean isOpen = link.connects.sum() > link.breaks.sum();
                    found.add(link("to", member, link, isOpen ? "w" : "", link.bytesOut.sum()));
                    found.add(link("from", member, link, isOpen ? "r" : "", link.bytesIn.sum()));
                }
            }
        }
        ReplyValues.write(call.reply(), found);
    }

    private static Fields link(String direction, Member member, PeerMetrics.Link link, String events, long bytes) {
        return new Fields()
                .add("direction", direction)
                .add("node", NodeIds.longName(member.id()))
                .add("create-time", link.connectedMillis)
                .add("events", events)
                .add("send-buffer-allocated", 0)
                .add("bytes", bytes);
    }

    private void meet(Call call) {
        if (call.count() > 5) {
            throw CommandException.wrongArity("cluster|meet");
        }
        long port = port(call, 3);
        long nodePort = call.count() == 5 ? port(call, 4) : port > 55535 ? port - 10000 : port + 10000;
        ClusterView cluster = NodeIds.cluster(services);
        if (cluster.node().isMember()) {
            for (Member member : cluster.node().ring().topology().members()) {
                if (member.host().equals(call.quoted(2)) && (member.clientPort() == port || member.nodePort() == nodePort)) {
                    call.reply().ok();
                    return;
                }
            }
        }
        if (!services.configuration().hasNodePort()) {
            throw new CommandException("ERR this node opens no TCP port for other nodes: start it with a node-port");
        }
        Seed other = new Seed(call.text(2), (int) nodePort);
        ChangeOutcome outcome = cluster.onControlLoop(answer -> cluster.node().membership().meet(other, answer));
        String trouble = cluster.traffic().troubles.of(other.host(), other.port());
        if (outcome instanceof ChangeOutcome.Refused refused && trouble != null) {
            throw new CommandException("ERR " + refused.reason() + "; the last attempt to connect: " + trouble);
        }
        ClusterChanges.throwUnlessDecided(outcome);
        call.reply().ok();
    }

    private static void slotsByHand(Call call) {
        throw new CommandException("ERR slots and replicas are not assigned by hand: nodes share them by weight as soon as they are in one cluster; CLUSTER MEET, or --join at its start, lets a node in");
    }

    private static long port(Call call, int index) {
        long port = Arguments.integer(call, index, "ERR Invalid base port specified: " + call.quoted(index));
        if (port < 1 || port > 65535) {
            throw new CommandException("ERR Invalid node address specified: " + call.quoted(2) + ":" + call.quoted(index));
        }
        return port;
    }

    private void forget(Call call) {
        ClusterView cluster = NodeIds.cluster(services);
        long id = NodeIds.parseOrZero(call.quoted(2));
        if (id == cluster.node().selfId()) {
            throw new CommandException("ERR I tried hard but I can't forget myself...");
        }
        if (!cluster.node().isMember() || cluster.node().ring().topology().indexOf(id) < 0) {
            throw unknownNode(call);
        }
        if (cluster.node().ring().topology().hasSloppyKeyspace()) {
            Map<Long, TransferStatus> statuses = cluster.onControlLoop(cluster.node().rebalancer()::survey);
            if (statuses.get(id) instanceof TransferStatus status && status.hintsWaiting() > 0) {
                throw new CommandException("ERR the node holds hints of writes: RT.REMOVE lets it deliver them first");
            }
        }
        ClusterChanges.decide(cluster, answer -> cluster.node().membership().forget(id, answer));
        call.reply().ok();
    }
}
