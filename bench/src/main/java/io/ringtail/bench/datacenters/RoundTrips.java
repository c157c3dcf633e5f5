package io.ringtail.bench.datacenters;

import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import io.ringtail.server.remote.RemoteServer;
import java.io.IOException;

/**
 * Measures strict writes, one at a time, in round trips between data centers. Confined to the main thread.
 *
 * @param delayMillis in each direction
 * @param commands of each kind
 */
record RoundTrips(DistantNodes nodes, int delayMillis, int commands) {
    private static final int VALUE_SIZE = 10_000;

    private interface Write {
        void run(int index) throws IOException;
    }

    static TextTable table() {
        return new TextTable()
                .row("replicas", "client in", "SET trips", "INCR trips", "MULTI trips", "copies that cross");
    }

    void addRow(TextTable table, String factor, String datacenter) throws IOException {
        try (RemoteServer node = DistantNodes.connect(nodes.ports(datacenter).getFirst())) {
            double incr = median(_ -> node.call("INCR", "counter"));
            double multi = median(i -> {
                node.call("MULTI");
                node.call("INCR", "{" + i + "}count");
                node.call("SET", "{" + i + "}last", i);
                node.call("EXEC");
            });
            // Empty values tell what crosses beside the values: headers, answers and gossip.
            double beforeBytes = nodes.crossedBytes();
            double set = median(i -> node.call("SET", "empty:" + i, ""));
            double betweenBytes = nodes.crossedBytes();
            for (int i = 0; i < commands; i++) {
                node.call("SET", "large:" + i, DistantNodes.value(VALUE_SIZE));
            }
            double valueBytes = (nodes.crossedBytes() - betweenBytes) - (betweenBytes - beforeBytes);
            table.row(factor, datacenter, set, incr, multi, valueBytes / commands / VALUE_SIZE);
            for (int i = 0; i < commands; i++) {
                node.call("DEL", "large:" + i);
            }
        }
    }

    private double median(Write write) throws IOException {
        double[] millis = new double[commands];
        for (int i = 0; i < commands; i++) {
            long beganNanos = System.nanoTime();
            write.run(i);
            millis[i] = (System.nanoTime() - beganNanos) / 1e6;
        }
        return Median.of(millis) / (2 * delayMillis);
    }
}
