package io.ringtail.bench.changes;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TemporaryCluster;
import io.ringtail.bench.TextTable;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.server.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench changes}: a cluster of processes that is filled, and then grows, shrinks, has a node replaced
 * and all nodes restarted, while clients go on at a fixed pace: what they feel, compared with what they felt before,
 * how much is moved and how fast, and whether all is there at the end. Confined to the main thread.
 */
@Command(
        name = "changes",
        description = {
            "Fills a cluster of processes and changes it under load: a node joins, leaves, is replaced, all are restarted.",
            "Shows what clients feel meanwhile, beside a quiet time, and how much is moved how fast.",
        })
public final class ChangesCommand extends Subcommand {
    private static final int REPLICAS = 3;
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final long LOOK_EVERY_NANOS = 200_000_000;
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CALM_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);
    /** A cluster is calm when so many looks in a row have found no node flushing or merging. */
    private static final int CALM_LOOKS = 10;
    private static final double MEGABYTE = 1e6;

    /** What is done to the cluster, in this order. */
    enum Change {
        join,
        leave,
        replace,
        restart
    }

    @Option(names = "--nodes", paramLabel = "COUNT", description = "at first")
    private int nodes = 5;

    @Option(names = "--gigabytes", paramLabel = "GB", description = "of keys and values, each stored three times")
    private double gigabytes = 1;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "of each value")
    private int valueBytes = 1024;

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections")
    private int clients = 16;

    @Option(names = "--rate", paramLabel = "COUNT", description = "commands a second, of all clients together")
    private int rate = 1000;

    @Option(names = "--quiet-seconds", paramLabel = "SECONDS", description = "of the time to compare with")
    private int quietSeconds = 20;

    @Option(
            names = "--only",
            paramLabel = "CHANGE",
            split = ",",
            description = "do these only: ${COMPLETION-CANDIDATES}")
    private List<Change> only = new ArrayList<>();

    @Option(names = "--memory-limit", paramLabel = "SIZE", description = "of each node")
    private String memoryLimit = "512mb";

    @Option(
            names = "--ringtail-option",
            paramLabel = "WORD",
            description = "a further option for 'ringtail server'; may be repeated")
    private List<String> ringtailOptions = new ArrayList<>();

    @Option(names = "--port", paramLabel = "PORT", description = "of the first node")
    private int port = 7101;

    @Option(names = "--dir", paramLabel = "DIRECTORY", description = "for the data, which are deleted afterwards (default: the system's)")
    private @Nullable Path directory;

    @Option(names = "--each-second", description = "print what clients feel second by second, too")
    private boolean eachSecond;

    @Option(names = "--verbose", description = "print what is done to the nodes")
    private boolean verbose;

    private final TextTable table = new TextTable()
            .row("while", "seconds", "answered", "p50 ms", "p90 ms", "p99 ms", "p99.9 ms", "max ms", "p99 ratio", "refused", "lost", "wrong", "MB moved", "MB/s", "% of data");
    private double quietP99 = Double.NaN;

    @Override
    protected int run() throws IOException {
        Dataset dataset = dataset();
        Set<Change> changes = only.isEmpty() ? EnumSet.allOf(Change.class) : EnumSet.copyOf(only);
        List<String> options = new ArrayList<>(List.of("--memory-limit", memoryLimit));
        options.addAll(ringtailOptions);
        return TemporaryCluster.run(directory, verbose, cluster -> {
            cluster.up(nodes, port, null, null, null, options);
            return run(cluster, dataset, changes) ? 0 : 1;
        });
    }

    private Dataset dataset() {
        double keys = gigabytes * 1e9 / (valueBytes + Dataset.key(0).length());
        if (nodes < REPLICAS + 1 || nodes > 20 || clients < 1 || rate < 1 || quietSeconds < 1 || !(keys >= 1) || keys > 900e6) {
            throw new IllegalArgumentException(
                    "--nodes must be 4 to 20, --gigabytes above 0 and no more than 900 million keys,"
                            + " the others positive");
        }
        return new Dataset((int) keys, valueBytes);
    }

    private boolean run(LocalCluster cluster, Dataset dataset, Set<Change> changes) throws IOException {
        List<Integer> all = List.copyOf(cluster.ports().values());
        long beganNanos = System.nanoTime();
        dataset.sendAll(all, true);
        double fillSeconds = (System.nanoTime() - beganNanos) / 1e9;
        say(
                "%d nodes; %,d keys, %.2f GB, written in %.0f s (%.0f MB/s, each byte three times);"
                        + " %d clients, %,d commands a second, half of them SET.",
                nodes, dataset.keys(), dataset.bytes() / 1e9, fillSeconds, dataset.bytes() / MEGABYTE / fillSeconds, clients, rate);
        // Nobody is connected to the last node, which will be replaced, nor to the one before if the last one leaves:
        // whose node goes has to go elsewhere, and that is not what is measured.
        int going = changes.contains(Change.leave) && !changes.contains(Change.join) ? 2 : 1;
        List<Integer> staying = all.subList(0, nodes - going);
        Doing quiet = () -> pause(TimeUnit.SECONDS.toNanos(quietSeconds));
        long wrong = 0;
        try (PacedClients load = new PacedClients(dataset, clients, rate, staying)) {
            calm(cluster, load);
            wrong += measure("nothing", load, dataset, null, quiet);
            int joined = nodes + 1;
            for (Change change : changes) {
                calm(cluster, load);
                wrong += switch (change) {
                    case join -> measure("a node joins", load, dataset, staying.getFirst(), () -> {
                        int ignored = cluster.add();
                        cluster.settle();
                    });
                    case leave -> measure("a node leaves", load, dataset, staying.getFirst(), () -> {
                        cluster.remove(changes.contains(Change.join) ? joined : nodes, false, Integer.MAX_VALUE);
                        cluster.settle();
                    });
                    case replace -> {
                        int last = cluster.ports().lastKey();
                        yield measure("a node is replaced", load, dataset, staying.getFirst(), () -> {
                            int ignored = cluster.replace(last, Integer.MAX_VALUE);
                            cluster.settle();
                        });
                    }
                    case restart -> measure("all are restarted", load, dataset, null, () -> restartAll(cluster));
                };
            }
            calm(cluster, load);
            wrong += measure("nothing, at the end", load, dataset, null, quiet);
        }
        say("");
        say(table);
        long missing = dataset.sendAll(List.copyOf(cluster.ports().values()), false);
        say("Of %,d keys %,d are missing or wrong.", dataset.keys(), missing);
        return missing == 0 && wrong == 0;
    }

    /** Something that is done to the cluster; it returns when that has come to its end. */
    private interface Doing {
        void run() throws IOException;
    }

    /** Does something, and notes what clients feel meanwhile; how many answers were wrong. */
    private long measure(String name, PacedClients load, Dataset dataset, @Nullable Integer asked, Doing doing)
            throws IOException {
        SentBytes sent = new SentBytes(asked);
        sent.look();
        PacedClients.Felt ignored = load.take();
        PacedClients.Felt felt = new PacedClients.Felt();
        long beganNanos = System.nanoTime();
        try (ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor()) {
            var _ = watch.scheduleWithFixedDelay(sent::tryToLook, 0, LOOK_EVERY_NANOS, TimeUnit.NANOSECONDS);
            var _ = watch.scheduleAtFixedRate(() -> felt.add(takeSecond(load, beganNanos)), 1, 1, TimeUnit.SECONDS);
            doing.run();
        }
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        felt.add(load.take());
        sent.tryToLook();
        double p99 = felt.latencies.getValueAtPercentile(99) / 1e6;
        if (Double.isNaN(quietP99)) {
            quietP99 = p99;
        }
        double megabytes = asked == null ? Double.NaN : sent.bytes() / MEGABYTE;
        Object[] row = {
            name,
            seconds,
            String.format(Locale.ROOT, "%,d", felt.latencies.getTotalCount()),
            felt.latencies.getValueAtPercentile(50) / 1e6,
            felt.latencies.getValueAtPercentile(90) / 1e6,
            p99,
            felt.latencies.getValueAtPercentile(99.9) / 1e6,
            felt.latencies.getMaxValue() / 1e6,
            p99 / quietP99,
            felt.refused,
            felt.lost,
            felt.wrong,
            megabytes,
            megabytes / seconds,
            100 * megabytes * MEGABYTE / (REPLICAS * dataset.bytes())
        };
        table.row(row);
        String line = Stream.of(row).map(TextTable::text).collect(Collectors.joining("  "));
        say(line + (felt.lastError.isEmpty() ? "" : "  last error: " + felt.lastError));
        return felt.wrong;
    }

    private PacedClients.Felt takeSecond(PacedClients load, long beganNanos) {
        PacedClients.Felt second = load.take();
        if (eachSecond) {
            say(
                    "  second %d, until %tT.%<tL: %,d answered, p50 %.1f, p99 %.1f, max %.1f ms",
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos),
                    System.currentTimeMillis(),
                    second.latencies.getTotalCount(),
                    second.latencies.getValueAtPercentile(50) / 1e6,
                    second.latencies.getValueAtPercentile(99) / 1e6,
                    second.latencies.getMaxValue() / 1e6);
        }
        return second;
    }

    /** One after the other, as an upgrade goes: the next when the others have brought the last one what it missed. */
    private static void restartAll(LocalCluster cluster) throws IOException {
        for (int number : List.copyOf(cluster.ports().keySet())) {
            cluster.restart(number);
            while (!saysEachNode(cluster, "cluster", info -> info.contains("hints_waiting:0\r"))) {
                pause(LOOK_EVERY_NANOS);
            }
        }
    }

    /** Lets what went before, flushes and merges among it, come to an end. */
    private static void calm(LocalCluster cluster, PacedClients load) throws IOException {
        long deadline = System.nanoTime() + CALM_NANOS_MAX;
        pause(CALM_NANOS);
        for (int calm = 0; calm < CALM_LOOKS && System.nanoTime() - deadline < 0; ) {
            pause(LOOK_EVERY_NANOS);
            calm = isCalm(cluster) ? calm + 1 : 0;
        }
        PacedClients.Felt ignored = load.take();
    }

    private static boolean isCalm(LocalCluster cluster) throws IOException {
        return saysEachNode(
                cluster, "persistence", info -> !info.contains("compaction_running:1") && !info.contains("rdb_bgsave_in_progress:1"));
    }

    /** Whether a section of {@code INFO} is so at every node. */
    private static boolean saysEachNode(LocalCluster cluster, String section, Predicate<String> isSo) throws IOException {
        for (int port : cluster.ports().values()) {
            try (BlockingClient client = new BlockingClient(port, TIMEOUT_MILLIS)) {
                if (!isSo.test(client.text("INFO", section))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static void pause(long nanos) {
        long until = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
