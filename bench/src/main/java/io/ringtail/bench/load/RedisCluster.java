package io.ringtail.bench.load;

import io.ringtail.engine.record.HashSlot;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.FreePorts;
import io.ringtail.server.local.Polling;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Starts a Redis Cluster that keeps as many copies as Ringtail does. Its clients wait for one replica. Stateless. */
public final class RedisCluster {
    /** A master and two replicas. */
    public static final int COPIES = 3;

    private static final long PATIENCE_MILLIS = 60_000;

    private RedisCluster() {}

    /** The first {@code masters} servers are the masters. */
    public static SystemUnderTest start(String program, int masters) throws IOException {
        List<ServerUnderTest> servers = new ArrayList<>();
        SystemUnderTest system = new SystemUnderTest("Redis Cluster x" + masters * COPIES, servers, true, 1, _ -> true);
        try {
            for (int i = 0; i < masters * COPIES; i++) {
                String busPort = Integer.toString(FreePorts.one());
                servers.add(ServerUnderTest.redis(
                        program,
                        -1,
                        List.of(
                                "--cluster-enabled",
                                "yes",
                                "--cluster-port",
                                busPort,
                                "--repl-diskless-sync-delay",
                                "0")));
                String port = Integer.toString(servers.getLast().port());
                String ignored = ask(servers.getFirst(), "CLUSTER", "MEET", "127.0.0.1", port, busPort);
            }
            shareSlots(servers, masters);
            for (ServerUnderTest server : servers) {
                // They are stopped during the turns of other clusters, which is no reason for a failover.
                String ignored =
                        ask(server, "CONFIG", "SET", "cluster-node-timeout", "3600000", "repl-timeout", "3600");
            }
            return system;
        } catch (IOException e) {
            system.close();
            throw e;
        }
    }

    private static void shareSlots(List<ServerUnderTest> servers, int masters) throws IOException {
        for (int i = 0; i < servers.size(); i++) {
            ServerUnderTest server = servers.get(i);
            if (i < masters) {
                int end = HashSlot.COUNT * (i + 1) / masters;
                String ignored =
                        ask(server, "CLUSTER", "ADDSLOTSRANGE", "" + HashSlot.COUNT * i / masters, "" + (end - 1));
            } else {
                String master = ask(servers.get(i % masters), "CLUSTER", "MYID");
                awaitText(server, master, "CLUSTER", "NODES");
                String ignored = ask(server, "CLUSTER", "REPLICATE", master);
            }
        }
        for (int i = 0; i < servers.size(); i++) {
            awaitText(servers.get(i), "cluster_state:ok", "CLUSTER", "INFO");
            awaitText(servers.get(i), i < masters ? "role:master" : "master_link_status:up", "INFO", "replication");
        }
    }

    private static void awaitText(ServerUnderTest server, String text, String... request) throws IOException {
        if (!Polling.await(PATIENCE_MILLIS, () -> ask(server, request).contains(text))) {
            throw new IOException("Redis Cluster does not form: " + server.lastOutput());
        }
    }

    private static String ask(ServerUnderTest server, String... request) throws IOException {
        Reply reply = server.request(request);
        if (reply instanceof Reply.Failure failure) {
            throw new IOException("Redis refuses " + String.join(" ", request) + ": " + failure.text());
        }
        return reply instanceof Reply.Bulk bulk ? bulk.text() : "";
    }
}
