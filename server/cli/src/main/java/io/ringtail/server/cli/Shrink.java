package io.ringtail.server.cli;

import io.ringtail.cluster.topology.Replication;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Removes all members of a cluster but the named ones, through a connection to one of those. Every check comes before
 * the first removal, because a misspelt name would otherwise remove a node that was meant to stay.
 *
 * <p>Made by {@link NodeTools.ShrinkTool}. Blocks; confined to one thread.
 */
record Shrink(RemoteServer server, Consumer<String> out) {
    private static final long PAUSE_NANOS = 200_000_000L;

    /** A row of {@code RT.NODES}. */
    private record Node(String id, String address, String datacenter, boolean isUp, boolean isAsked) {
        boolean isCalled(String name) {
            String host = address.substring(0, address.lastIndexOf(':'));
            return name.equals(address) || name.equals(host) || host.equals("[" + name + "]");
        }
    }

    /** Returns when only the nodes with these names are members. */
    void run(List<String> names) throws IOException {
        List<String> leaving = leaving(server.call("RT.TRANSFERS"));
        List<Node> members = members();
        List<Node> surplus = members.stream()
                .filter(node -> names.stream().noneMatch(node::isCalled))
                .toList();
        if (surplus.isEmpty()) {
            out.accept("there is no node to remove");
            return;
        }
        List<Node> staying = members.stream()
                .filter(node -> !surplus.contains(node) && !leaving.contains(node.id()))
                .toList();
        checkNames(names, staying);
        checkReplicas(staying);
        throwIfPaused(server.call("RT.TRANSFERS"));
        for (Node node : surplus) {
            server.call("RT.REMOVE", node.id());
            out.accept("removing " + node.address());
        }
        for (Node node : surplus) {
            awaitGone(node);
            out.accept("removed " + node.address());
        }
    }

    private void checkNames(List<String> names, List<Node> staying) throws IOException {
        for (String name : names) {
            if (staying.stream().noneMatch(node -> node.isCalled(name))) {
                throw new IOException("'" + name + "' is no member of the cluster, or is leaving it");
            }
        }
        for (Node node : staying) {
            if (!node.isUp()) {
                throw new IOException(node.address() + " is to stay, and is not up: start it first");
            }
        }
        if (staying.stream().noneMatch(Node::isAsked)) {
            throw new IOException(server.endpoint() + " would be removed: connect to a node that stays");
        }
    }

    private void checkReplicas(List<Node> staying) throws IOException {
        for (Reply keyspace : Replies.list(server.call("RT.KEYSPACE"))) {
            Reply factor = field(keyspace, "replication-factor");
            String text = factor instanceof Reply.Int number ? Long.toString(number.value()) : Replies.text(factor);
            // A factor that is being changed reads "3->5". Both numbers need their nodes.
            for (String each : text.split("->", -1)) {
                if (!isEnough(staying, Replication.parse(each))) {
                    throw new IOException("too few nodes would stay for the replication factor " + text
                            + " of keyspace \"" + Replies.text(field(keyspace, "prefix"))
                            + "\": keep more nodes, or lower the factor with RT.KEYSPACE SET");
                }
            }
        }
    }

    private static boolean isEnough(List<Node> nodes, Replication replication) {
        for (Replication.Share share : replication.shares()) {
            long count = nodes.stream()
                    .filter(node -> node.datacenter().equals(share.datacenter()))
                    .count();
            if (count < share.count()) {
                return false;
            }
        }
        return nodes.size() >= replication.count();
    }

    private void awaitGone(Node node) throws IOException {
        while (true) {
            // In this order: a node that leaves between the two requests must not look like one that stays.
            Reply transfers = server.call("RT.TRANSFERS");
            if (members().stream().noneMatch(member -> member.id().equals(node.id()))) {
                return;
            }
            if (!leaving(transfers).contains(node.id())) {
                throw new IOException("the removal of " + node.address() + " has been cancelled");
            }
            throwIfPaused(transfers);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static void throwIfPaused(Reply transfers) throws IOException {
        if (Replies.text(field(transfers, "state")).equals("paused")) {
            throw new IOException("transfers are paused: run RT.TRANSFERS RESUME, and then this command again");
        }
    }

    private static List<String> leaving(Reply transfers) throws IOException {
        List<String> ids = new ArrayList<>();
        for (Reply id : Replies.list(field(transfers, "leaving"))) {
            ids.add(Replies.text(id));
        }
        return ids;
    }

    private List<Node> members() throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (Reply row : Replies.list(server.call("RT.NODES"))) {
            nodes.add(new Node(
                    Replies.text(field(row, "id")),
                    Replies.text(field(row, "address")),
                    Replies.text(field(row, "datacenter")),
                    !Replies.text(field(row, "state")).equals("down"),
                    Replies.number(field(row, "self")) == 1));
        }
        return nodes;
    }

    /** A value of a map, which RESP2 gives as names and values in turn. */
    private static Reply field(Reply map, String name) throws IOException {
        List<Reply> elements = Replies.list(map);
        for (int i = 0; i + 1 < elements.size(); i += 2) {
            if (Replies.text(elements.get(i)).equals(name)) {
                return elements.get(i + 1);
            }
        }
        throw new IOException("the server's reply has no field '" + name + "'");
    }
}
