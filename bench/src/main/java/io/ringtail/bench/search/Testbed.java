package io.ringtail.bench.search;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * What the benchmarks of search and of vectors share: their options, their cores, their output, and rounds in which
 * servers take turns. All servers share one core, and the driver has another. Confined to the main thread.
 */
public final class Testbed {
    private static final int MEMORY_MEGABYTES = 1024;
    private static final long REST_CHECK_NANOS = 250_000_000;

    /** Longer than an indexer waits before it starts the merges of an index at rest. */
    private static final long REST_NANOS = 3_000_000_000L;

    private static final double RESTING_CORE_SHARE_MAX = 0.15;

    /** A server that takes turns, by the clients that ask it. */
    public record Contender(String name, ClosedLoop.Connector connector) {}

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of a rate; other parts last as long as all rounds")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of a round")
    private double seconds = 2;

    @Option(names = "--warmup-seconds", paramLabel = "SECONDS", description = "for each node; a peer gets one round")
    private double warmupSeconds = 10;

    @Option(names = "--clients", paramLabel = "COUNT", description = "that ask at once for a rate, without pipelines")
    private int clients = 8;

    @Option(names = "--unpinned", description = "leaves it to the system which cores servers and driver run on")
    private boolean isUnpinned;

    private int core = -1;
    private Consumer<String> output = _ -> {};

    /** Checks the options, and moves this process to its core. */
    public void prepare(Consumer<String> lines) throws IOException {
        Subcommand.requireWithin("--rounds", rounds, 1, 1_000);
        Subcommand.requireWithin("--seconds", seconds, 0.01, 3_600);
        Subcommand.requireWithin("--warmup-seconds", warmupSeconds, 0, 3_600);
        Subcommand.requireWithin("--clients", clients, 1, 64);
        output = lines;
        if (!isUnpinned && CpuAffinity.obstacle().isEmpty()) {
            core = 0;
            CpuAffinity.pinThisProcess(1);
        }
        say("servers on %s, driver on %s", CpuAffinity.name(core), CpuAffinity.name(core < 0 ? -1 : 1));
    }

    /** Prints a line of the result at once. */
    @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is not on the class path
    public void say(String format, Object... values) {
        output.accept(String.format(Locale.ROOT, format, values));
    }

    /** What to put before the command of a peer, so that it runs on the core of the servers. */
    public List<String> pinning() {
        return CpuAffinity.prefix(core);
    }

    /** How long a measurement lasts that has no rounds. */
    double measuredSeconds() {
        return rounds * seconds;
    }

    double warmupSeconds(int nodes) {
        return nodes * warmupSeconds;
    }

    public SystemUnderTest startNode(int memoryMegabytes) throws IOException {
        return SystemUnderTest.of("Ringtail", ServerUnderTest.ringtail(core, memoryMegabytes, List.of()));
    }

    public SystemUnderTest startNodes(int count) throws IOException {
        return SystemUnderTest.ringtail(
                "Ringtail", count, true, options -> ServerUnderTest.ringtail(core, MEMORY_MEGABYTES, options));
    }

    /**
     * Waits until the servers have ended their merges and compactions, which no reply tells for sure. Returns the
     * {@link System#nanoTime} at which they were last busy.
     */
    public static long awaitRest(SystemUnderTest system) throws IOException {
        long busyNanos = System.nanoTime();
        double before = workSeconds(system);
        while (System.nanoTime() - busyNanos < REST_NANOS) {
            LockSupport.parkNanos(REST_CHECK_NANOS);
            double after = workSeconds(system);
            if (after - before > system.servers().size() * RESTING_CORE_SHARE_MAX * REST_CHECK_NANOS / 1e9) {
                busyNanos = System.nanoTime();
            }
            before = after;
        }
        return busyNanos;
    }

    private static double workSeconds(SystemUnderTest system) throws IOException {
        return system.sum(ServerUnderTest::cpuSeconds) - system.compilerSeconds();
    }

    public static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Warms up Ringtail and its peers, lets them take turns, and prints their rates and Ringtail's ratio to each. */
    public void compareRates(SystemUnderTest ringtail, ClosedLoop.Connector connector, List<Contender> peers)
            throws IOException {
        List<Contender> all = Stream.concat(Stream.of(new Contender(ringtail.name(), connector)), peers.stream())
                .toList();
        for (int i = 0; i < all.size(); i++) {
            ClosedLoop.rate(all.get(i).connector(), clients, i == 0 ? warmupSeconds : seconds);
        }
        double[][] rates = new double[all.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < all.size(); i++) {
                // Ringtail's compilers would take the core from a peer.
                ringtail.awaitCompiled();
                rates[i][round] = ClosedLoop.rate(all.get(i).connector(), clients, seconds);
            }
        }
        TextTable table =
                new TextTable().row(clients + " clients", "searches/s", "slowest round", "fastest", "Ringtail's ratio");
        for (int i = 0; i < all.size(); i++) {
            var range = Arrays.stream(rates[i]).summaryStatistics();
            table.row(
                    all.get(i).name(),
                    Median.of(rates[i]),
                    range.getMin(),
                    range.getMax(),
                    Median.ofRatios(rates[0], rates[i]));
        }
        say("%s", table);
    }
}
