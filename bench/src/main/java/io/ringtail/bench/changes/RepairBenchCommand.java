package io.ringtail.bench.changes;

import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryCluster;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import io.ringtail.bench.mixes.CommandRows;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.local.Answer;
import io.ringtail.server.local.LocalCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench repair}: three nodes that compare what they hold: what that costs clients while all is equal,
 * what it costs to find and mend a few keys that differ, and whether anything comes back to a node that has missed the
 * deletion of everything. Confined to the main thread.
 */
@Command(
        name = "repair",
        description = {
            "Measures comparing replicas, on three nodes: what it costs clients, and what it costs to mend what differs;",
            "then deletes everything while a node is away and looks whether anything comes back.",
        })
public final class RepairBenchCommand extends Subcommand {
    private static final int NODES = 3;
    /** The node that is away. */
    private static final int AWAY = 3;

    private static final int CLIENTS = 16;
    private static final int PIPELINE = 16;
    private static final int ANSWER_MILLIS = 60_000;
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(20);
    private static final long POLL_NANOS = 200_000_000;
    /** How much sooner than by default all is compared when it runs. */
    private static final String INTERVAL_SECONDS = "5";

    @Option(names = "--keys", paramLabel = "COUNT", description = "different keys")
    private int keys = 1_000_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "of each value")
    private int valueBytes = 100;

    @Option(names = "--differing", paramLabel = "COUNT", description = "keys that one node has missed")
    private int differing = 100;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of measuring without and with comparing")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement")
    private int seconds = 6;

    @Option(names = "--port", paramLabel = "PORT", description = "of the first node")
    private int port = 7201;

    @Override
    protected int run() throws IOException {
        if (keys < 1 || differing < 1 || differing > keys || rounds < 1 || seconds < 1) {
            throw new IllegalArgumentException("all numbers must be positive, and --differing at most --keys");
        }
        return TemporaryCluster.run(null, false, cluster -> {
            // Hardly any hints: what a node misses is left to comparing.
            cluster.up(NODES, port, null, null, null, List.of(
                    "--memory-limit", "512mb", "--repair-interval", "0", "--hint-bytes-max", "0"));
            new CommandRows(keys, valueBytes).fill("set", new int[] {port}, CLIENTS, PIPELINE);
            cost();
            boolean right = few(cluster);
            right &= zombies(cluster);
            return right ? 0 : 1;
        });
    }

    // ---- what it costs while all is equal

    private void cost() throws IOException {
        say(
                "%,d keys, values of %d bytes; %d clients, %d requests at once."
                        + " Comparing everything every %s s, or not at all.",
                keys, valueBytes, CLIENTS, PIPELINE, INTERVAL_SECONDS);
        TextTable table = new TextTable().row("", "ops/s off", "ops/s on", "on/off", "p99 ms off", "p99 ms on", "on/off");
        for (String command : List.of("SET", "GET")) {
            double[] offRate = new double[rounds];
            double[] onRate = new double[rounds];
            double[] offTail = new double[rounds];
            double[] onTail = new double[rounds];
            LoadResult warm = run(command);
            for (int round = 0; round < rounds; round++) {
                // In turns who is first: what a machine does meanwhile strikes both.
                boolean onFirst = round % 2 == 1;
                for (boolean on : new boolean[] {onFirst, !onFirst}) {
                    configure("repair-interval", on ? INTERVAL_SECONDS : "0");
                    LoadResult result = run(command);
                    (on ? onRate : offRate)[round] = result.requestsPerSecond();
                    (on ? onTail : offTail)[round] = result.p99Micros() / 1e3;
                }
            }
            table.row(
                    command + " (warm: " + TextTable.number(warm.requestsPerSecond()) + "/s)",
                    Median.of(offRate),
                    Median.of(onRate),
                    Median.ofRatios(onRate, offRate),
                    Median.of(offTail),
                    Median.of(onTail),
                    Median.ofRatios(onTail, offTail));
        }
        say(table);
        configure("repair-interval", "0");
    }

    private LoadResult run(String command) throws IOException {
        Extent extent = new Extent(CLIENTS, PIPELINE, Long.MAX_VALUE, seconds);
        return new CommandRows(keys, valueBytes).run(command.toLowerCase(Locale.ROOT), new int[] {port, port + 1, port + 2}, extent);
    }

    // ---- a few keys that differ

    private boolean few(LocalCluster cluster) throws IOException {
        Repaired before = repair(port + AWAY - 1);
        cluster.kill(AWAY);
        try (BlockingClient client = new BlockingClient(port, ANSWER_MILLIS)) {
            for (int i = 0; i < differing; i++) {
                String ignored = client.text("SET", key((long) i * (keys / differing)), "changed");
            }
        }
        cluster.restart(AWAY);
        // What a node has missed while it was away it would be told by reads and hints too: there are none.
        Repaired first = repair(port + AWAY - 1);
        Repaired second = repair(port + AWAY - 1);
        double share = 100.0 * first.bytes / ((double) keys * (valueBytes + key(0).length()));
        say(
                "Of %,d keys %,d differed: %,d bytes exchanged by one round of comparing, %.3f %% of the data, %,d records sent and received, %.1f s; "
                        + "a round while all was equal had exchanged %,d bytes in %.1f s;"
                        + " the one after it found %,d differences.",
                keys, differing, first.bytes, share, first.records, first.seconds, before.bytes, before.seconds, second.leaves);
        return second.leaves == 0 && share <= 1;
    }

    /** What {@code RT.REPAIR} has said. */
    private record Repaired(long leaves, long records, long bytes, double seconds) {}

    private static Repaired repair(int at) throws IOException {
        long beganNanos = System.nanoTime();
        while (true) {
            try (BlockingClient client = new BlockingClient(at, (int) TimeUnit.NANOSECONDS.toMillis(PATIENCE_NANOS))) {
                Reply reply = client.call("RT.REPAIR");
                if (number(reply, "failed") == 0) {
                    return new Repaired(
                            number(reply, "leaves-differing"),
                            number(reply, "records-sent") + number(reply, "records-received"),
                            number(reply, "bytes"),
                            (System.nanoTime() - beganNanos) / 1e9);
                }
                // The others have not yet found this node again, or write what it sent them.
                giveUpAfter(beganNanos, "replicas cannot be compared: " + Answer.all(reply, "failure"));
            }
        }
    }

    private static long number(Reply reply, String name) throws IOException {
        return Long.parseLong(Answer.all(reply, name).getFirst());
    }

    // ---- everything is deleted while a node is away

    private boolean zombies(LocalCluster cluster) throws IOException {
        cluster.kill(AWAY);
        long beganNanos = System.nanoTime();
        try (BlockingClient client = new BlockingClient(port, ANSWER_MILLIS)) {
            List<String> command = new ArrayList<>();
            for (int i = 0; i < keys; i++) {
                command.add(key(i));
                if (command.size() == 500 || i == keys - 1) {
                    command.addFirst("DEL");
                    String ignored = client.text(command.toArray(String[]::new));
                    command.clear();
                }
            }
        }
        double deleteSeconds = (System.nanoTime() - beganNanos) / 1e9;
        cluster.restart(AWAY);
        long backNanos = System.nanoTime();
        long seenFirst = left(port + AWAY - 1);
        configure("repair-interval", INTERVAL_SECONDS);
        while (left(port + AWAY - 1) > 0) {
            giveUpAfter(backNanos, "keys are left on the node that was away");
        }
        double seconds = (System.nanoTime() - backNanos) / 1e9;
        Repaired ignored = repair(port + AWAY - 1);
        long back = 0;
        for (int node = 0; node < NODES; node++) {
            back += left(port + node);
        }
        say(
                "%,d keys deleted in %.1f s while a node was away, without hints; back, it held %,d of them,"
                        + " and none %.1f s later; after another round the nodes hold %,d together.",
                keys, deleteSeconds, seenFirst, seconds, back);
        return back == 0;
    }

    /** Keys that one node holds by itself, as far as a client of it sees. */
    private static long left(int at) throws IOException {
        try (BlockingClient client = new BlockingClient(at, ANSWER_MILLIS)) {
            String ignored = client.text("RT.CONSISTENCY", "READ", "ONE");
            return Long.parseLong(client.text("DBSIZE"));
        }
    }

    private static String key(long index) {
        return String.format(Locale.ROOT, "key:%012d", index);
    }

    private void configure(String setting, String value) throws IOException {
        for (int node = 0; node < NODES; node++) {
            try (BlockingClient client = new BlockingClient(port + node, ANSWER_MILLIS)) {
                String ignored = client.text("CONFIG", "SET", setting, value);
            }
        }
    }

    private static void giveUpAfter(long beganNanos, String why) throws IOException {
        if (System.nanoTime() - beganNanos > PATIENCE_NANOS) {
            throw new IOException(why);
        }
        LockSupport.parkNanos(POLL_NANOS);
    }
}
