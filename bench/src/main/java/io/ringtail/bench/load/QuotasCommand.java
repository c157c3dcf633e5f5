package io.ringtail.bench.load;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.protocol.client.BlockingClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench quotas}: what a user who floods a node does to the latency of another user. The three cases
 * take turns in each round. Confined to the main thread.
 */
@Command(name = "quotas", description = "Measures the latency of one user beside another that is over its maxrate.")
public final class QuotasCommand extends Subcommand {
    private static final int MEMORY_MEGABYTES = 1024;
    private static final int KEYS = 1000;
    /** A new limit allows a burst of one second's commands, which is over after this time. */
    private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private enum Neighbor {
        NONE("alone"),
        LIMITED("beside a flood with maxrate"),
        UNLIMITED("beside a flood without it");

        final String label;

        Neighbor(String label) {
            this.label = label;
        }
    }

    private record Round(double p50Micros, double p99Micros, double floodPerSecond, double cpuPercent) {}

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of each case, of which the median is told")
    private int rounds = 7;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of a case in a round")
    private double seconds = 4;

    @Option(names = "--warmup-rounds", paramLabel = "COUNT", description = "that are not counted")
    private int warmupRounds = 2;

    @Option(names = "--rate", paramLabel = "COUNT", description = "commands a second of the measured user")
    private int rate = 2000;

    @Option(names = "--maxrate", paramLabel = "COUNT", description = "of the user who floods")
    private int maxrate = 5000;

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections of the user who floods")
    private int clients = 50;

    @Option(names = "--pipeline", paramLabel = "COUNT", description = "SETs that each of them sends at a time")
    private int pipeline = 100;

    @Option(names = "--unpinned", description = "leaves it to the system which cores server and driver run on")
    private boolean isUnpinned;

    @Override
    protected int run() throws IOException {
        requireWithin("--rounds", rounds, 1, 1000);
        requireWithin("--seconds", seconds, 0.1, 3600);
        requireWithin("--rate", rate, 10, 1_000_000);
        requireWithin("--maxrate", maxrate, 1, 999_999_999);
        requireWithin("--clients", clients, 1, 1000);
        requireWithin("--pipeline", pipeline, 1, 10_000);
        int core = isUnpinned || !CpuAffinity.obstacle().isEmpty() ? -1 : 0;
        say(core < 0 ? "server and driver on any core" : "server on core 0, driver on core 1");
        List<List<Round>> all = new ArrayList<>();
        try (ServerUnderTest server = ServerUnderTest.ringtail(core, MEMORY_MEGABYTES, List.of());
                BlockingClient calm = server.connect()) {
            if (core >= 0) {
                CpuAffinity.pinThisProcess(1);
            }
            var _ = calm.text("ACL", "SETUSER", "calm", "on", "nopass", "~*", "&*", "+@all");
            var _ = calm.text("AUTH", "calm", "any");
            for (int round = -warmupRounds; round < rounds; round++) {
                List<Round> cases = new ArrayList<>();
                for (Neighbor neighbor : Neighbor.values()) {
                    cases.add(measure(server, calm, neighbor));
                }
                progress((round < 0 ? "warm-up" : "round " + (round + 1)) + ": p99 in µs "
                        + cases.stream()
                                .map(each -> TextTable.number(each.p99Micros()))
                                .toList());
                if (round >= 0) {
                    all.add(cases);
                }
            }
        }
        say(table(all));
        return 0;
    }

    private Round measure(ServerUnderTest server, BlockingClient calm, Neighbor neighbor) throws IOException {
        String limit = "maxrate=" + (neighbor == Neighbor.LIMITED ? maxrate : 0);
        var _ = calm.text("ACL", "SETUSER", Flood.USER, "on", "nopass", "~*", "&*", "+@all", limit);
        try (Flood flood = new Flood(server.port(), neighbor == Neighbor.NONE ? 0 : clients, pipeline)) {
            var _ = pace(calm, SETTLE_NANOS);
            long startNanos = System.nanoTime();
            long answeredBefore = flood.answered();
            double cpuBefore = server.cpuSeconds();
            Histogram latencies = pace(calm, (long) (seconds * 1e9));
            double tookSeconds = (System.nanoTime() - startNanos) / 1e9;
            return new Round(
                    latencies.getValueAtPercentile(50) / 1e3,
                    latencies.getValueAtPercentile(99) / 1e3,
                    (flood.answered() - answeredBefore) / tookSeconds,
                    100 * (server.cpuSeconds() - cpuBefore) / tookSeconds);
        } finally {
            // The requests that still wait must not reach into the next case.
            var _ = calm.text("CLIENT", "KILL", "USER", Flood.USER);
        }
    }

    /**
     * Sends SET and GET in turns, one at a time. The time of a command counts from its sending, so the driver's own
     * oversleeping is left out. The commands that a slow answer has kept from being sent count as late too.
     */
    private Histogram pace(BlockingClient calm, long nanos) throws IOException {
        Histogram latencies = new Histogram(3);
        long periodNanos = TimeUnit.SECONDS.toNanos(1) / rate;
        long endNanos = System.nanoTime() + nanos;
        long dueNanos = System.nanoTime();
        for (int i = 0; dueNanos - endNanos < 0; i++) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
            String key = "calm:" + i / 2 % KEYS;
            long sentNanos = System.nanoTime();
            var _ = i % 2 == 0 ? calm.text("SET", key, "value") : calm.text("GET", key);
            long nowNanos = System.nanoTime();
            latencies.recordValueWithExpectedInterval(nowNanos - sentNanos, periodNanos);
            dueNanos = Math.max(dueNanos + periodNanos, nowNanos);
        }
        return latencies;
    }

    private static TextTable table(List<List<Round>> all) {
        TextTable table = new TextTable().row("", "p50 µs", "p99 µs", "p99 / alone", "flood/s", "server CPU %");
        for (Neighbor neighbor : Neighbor.values()) {
            double[] p99 = figures(all, neighbor, Round::p99Micros);
            table.row(
                    neighbor.label,
                    Median.of(figures(all, neighbor, Round::p50Micros)),
                    Median.of(p99),
                    Median.ofRatios(p99, figures(all, Neighbor.NONE, Round::p99Micros)),
                    Median.of(figures(all, neighbor, Round::floodPerSecond)),
                    Median.of(figures(all, neighbor, Round::cpuPercent)));
        }
        return table;
    }

    private static double[] figures(List<List<Round>> all, Neighbor neighbor, ToDoubleFunction<Round> figure) {
        return all.stream()
                .map(cases -> cases.get(neighbor.ordinal()))
                .mapToDouble(figure)
                .toArray();
    }
}
