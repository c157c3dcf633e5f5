package io.ringtail.bench.datacenters;

import io.ringtail.bench.load.Info;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.Answer;
import io.ringtail.server.local.LocalCluster;
import io.ringtail.server.local.Polling;
import io.ringtail.server.remote.Endpoint;
import io.ringtail.server.remote.RemoteServer;
import io.ringtail.server.remote.Replies;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** The running nodes of several data centers, as their clients see them. Confined to the main thread. */
record DistantNodes(LocalCluster cluster) {
    /** The data center in which the leaders stay, and which the drills take away. */
    static final String HOME = "dc1";

    static final String OTHER = "dc2";

    private static final int TIMEOUT_MILLIS = 300_000;
    private static final int PARTITION_BITS = 10;
    private static final List<String> KEY_OF_EACH_PARTITION = keyOfEachPartition();

    private static List<String> keyOfEachPartition() {
        Map<Long, String> keys = new HashMap<>();
        for (int i = 0; keys.size() < 1 << PARTITION_BITS; i++) {
            String key = "probe:" + i;
            long token = new Key().set(0, key.getBytes(StandardCharsets.UTF_8)).token();
            keys.putIfAbsent(token >>> (Long.SIZE - PARTITION_BITS), key);
        }
        return List.copyOf(keys.values());
    }

    static RemoteServer connect(int port) throws IOException {
        return RemoteServer.connect(new Endpoint("127.0.0.1", port, null, null, null, TIMEOUT_MILLIS));
    }

    static Reply ask(int port, Object... words) throws IOException {
        try (RemoteServer node = connect(port)) {
            return node.ask(words);
        }
    }

    static void await(String what, Polling.Condition condition) throws IOException {
        if (!Polling.await(TIMEOUT_MILLIS, condition)) {
            throw new IOException("waited in vain for " + what);
        }
    }

    /** Bytes that cannot be compressed. */
    static byte[] value(int size) {
        byte[] value = new byte[size];
        ThreadLocalRandom.current().nextBytes(value);
        return value;
    }

    List<Integer> ports(String datacenter) throws IOException {
        Map<Integer, Integer> ports = new TreeMap<>(cluster.ports());
        ports.keySet().retainAll(cluster.numbers(datacenter));
        return List.copyOf(ports.values());
    }

    /** Runs a command in the data center that always survives. An error reply is thrown. */
    Reply call(Object... words) throws IOException {
        try (RemoteServer node = connect(ports(OTHER).getFirst())) {
            return node.call(words);
        }
    }

    void bringLeadersHome() throws IOException {
        call("RT.KEYSPACE", "SET", "", "home", HOME);
        await("all leaders to be at home", () -> {
            Reply nodes = call("RT.NODES");
            List<String> datacenters = Answer.all(nodes, "datacenter");
            List<String> leads = Answer.all(nodes, "leads");
            return IntStream.range(0, leads.size())
                    .allMatch(
                            i -> datacenters.get(i).equals(HOME) || leads.get(i).equals("0"));
        });
        writeToAllPartitions();
    }

    void writeToAllPartitions() throws IOException {
        write(KEY_OF_EACH_PARTITION, 1);
    }

    /** Sets keys in one pipeline, and repeats the writes that fail. */
    void write(List<String> keys, int valueSize) throws IOException {
        Set<String> left = new LinkedHashSet<>(keys);
        try (RemoteServer node = connect(ports(OTHER).getFirst())) {
            await("writes to succeed", () -> {
                for (String key : left) {
                    node.send(RemoteServer.request("SET", key, value(valueSize)));
                }
                for (String key : List.copyOf(left)) {
                    if (!(node.receive() instanceof Reply.Failure)) {
                        left.remove(key);
                    }
                }
                return left.isEmpty();
            });
        }
    }

    /** What all nodes have sent to other data centers since they started. */
    double crossedBytes() throws IOException {
        double bytes = 0;
        for (int port : cluster.ports().values()) {
            bytes += new Info(Answer.fields(Replies.text(ask(port, "INFO", "cluster"))))
                    .number("peer_bytes_out_other_datacenters");
        }
        return bytes;
    }
}
