package io.ringtail.server.data;

import io.ringtail.cluster.membership.Bootstrap;
import io.ringtail.cluster.membership.Seed;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.Member;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.peer.Troubles;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node can serve every command as its keyspaces ask for, and if not what it waits for: for the person who has
 * started it. Confined to the thread that asks, which may wait.
 */
public final class Readiness {
    /** Seeds and members that are named. */
    private static final int NAMED_MAX = 5;

    private static final int PROBE_MILLIS = 500;
    private static final int GOSSIP_MILLIS_MAX = 1_500;

    private final ClusterView cluster;
    private final ClusterNode node;
    private final Troubles troubles;
    /** When enough members were first seen to be reached; 0 before. */
    private long reachedNanos;
    /** Whether clients of Redis are served at a seed, asked once for each trouble with it. */
    private final Map<List<Object>, Boolean> servesClients = new HashMap<>();

    public Readiness(ClusterView cluster) {
        this.cluster = cluster;
        this.node = cluster.node();
        this.troubles = cluster.traffic().troubles;
    }

    /** What is missing, in words that follow "waiting for"; null when nothing is. */
    public @Nullable String awaited() {
        String refusedFor = cluster.refusal();
        if (refusedFor != null) {
            return "another configuration, as the cluster does not let this node in: " + refusedFor;
        }
        if (!node.isMember()) {
            List<String> answers = node.membership().askedAddresses().stream().map(this::describe).toList();
            String asked = answers.isEmpty() ? "" : ": " + list(answers);
            Bootstrap.Progress progress = node.membership().bootstrapProgress();
            return progress == null
                    ? "a member of the cluster to let this node in" + asked
                    : "a cluster to join, or " + progress.needed() + " empty nodes to begin one, of which there are "
                            + progress.found() + asked;
        }
        if (node.ring().topology().transition().isSuccessor(node.selfId())) {
            return "the data of the member whose place this node takes";
        }
        if (FirstLinks.serveAll(node)) {
            return hasHeardOfAll() ? null : "what the other members say of themselves";
        }
        String refusal = node.clock().refusal();
        if (refusal != null) {
            return "a clock and data that can be relied on: " + refusal;
        }
        List<String> missing = new ArrayList<>();
        for (Member member : node.ring().topology().members()) {
            String trouble = troubles.of(member.host(), member.nodePort());
            if (member.id() != node.selfId() && trouble != null) {
                missing.add(member.host() + ':' + member.nodePort() + " (" + trouble + ")");
            }
        }
        return "more of the other " + (node.ring().topology().members().size() - 1) + " members, of which too few can be reached"
                + (missing.isEmpty() ? "" : ": " + list(missing));
    }

    /**
     * By gossip, where each serves clients that know clusters: of one that is down nothing may come, so that is waited
     * for only as long as it takes else.
     */
    private boolean hasHeardOfAll() {
        if (reachedNanos == 0) {
            reachedNanos = System.nanoTime();
        }
        return node.liveness().states().size() >= node.ring().topology().members().size()
                || System.nanoTime() - reachedNanos > TimeUnit.MILLISECONDS.toNanos(GOSSIP_MILLIS_MAX);
    }

    private static String list(List<String> all) {
        StringJoiner list = new StringJoiner(", ");
        all.stream().limit(NAMED_MAX).forEach(list::add);
        return all.size() > NAMED_MAX ? list + " and " + (all.size() - NAMED_MAX) + " more" : list.toString();
    }

    private String describe(Seed seed) {
        String address = seed.host() + ':' + seed.port();
        String trouble = troubles.of(seed.host(), seed.port());
        if (trouble == null) {
            return address + " (has not let it in yet)";
        }
        // A port that takes connections, and does not answer as a node would.
        boolean isStranger = trouble.contains("handshake");
        if (isStranger && servesClients.computeIfAbsent(List.of(seed, trouble), any -> servesClients(seed))) {
            return address + " (that port is for clients: --join takes the port for nodes, which is 10000 above it unless node-port says otherwise)";
        }
        return address + " (" + trouble + ")";
    }

    /**
     * Whether the Redis protocol is spoken at an address. A node that is asked takes the question for a message that is
     * too large, and closes the connection.
     */
    static boolean servesClients(Seed seed) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(seed.host(), seed.port()), PROBE_MILLIS);
            socket.setSoTimeout(PROBE_MILLIS);
            socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            int first = in.read();
            // PONG, or an error: of a password that is missing, say.
            return first == '+' || first == '-';
        } catch (IOException e) {
            return false;
        }
    }
}
