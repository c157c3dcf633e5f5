package io.ringtail.bench.mixes;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench follow}: followers and feeds under load and under faults. Confined to the main thread. */
@Command(
        name = "follow",
        description = "Measures how far a Redis that follows, or a feed, is behind; compares all keys.")
public final class FollowCommand extends Subcommand {
    private static final int MEMORY_MEGABYTES = 1024;
    private static final int WARM_UP_STEP_SECONDS = 5;

    enum Part {
        lag,
        large,
        stalled,
        feed,
        equal
    }

    @Option(names = "--only", paramLabel = "PART", split = ",", description = "of ${COMPLETION-CANDIDATES}; a list")
    private List<Part> parts = List.of(Part.values());

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            split = ",",
            description = "servers that follow; a list. Only the part 'equal' uses more than the first")
    private List<String> programs = List.of("redis-server");

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each round, and of each mix")
    private double seconds = 5;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of which the median is told")
    private int rounds = 3;

    @Option(names = "--warmup-seconds", paramLabel = "SECONDS", description = "for each node")
    private double warmupSeconds = 20;

    @Option(names = "--fill", paramLabel = "SHARE", description = "of the data that a mix starts with, up to 1")
    private double fillShare = 0.05;

    @Option(names = "--elements", paramLabel = "COUNT", description = "of each type, in the part 'large'")
    private int elements = 1_000_000;

    private int serverCore = -1;

    @Override
    protected int run() throws IOException {
        requireWithin("--seconds", seconds, 0.1, 3600);
        requireWithin("--rounds", rounds, 1, 1000);
        requireWithin("--warmup-seconds", warmupSeconds, 0, 3600);
        requireWithin("--elements", elements, 10_000, 100_000_000);
        requireWithin("--fill", fillShare, 0, 1);
        if (parts.contains(Part.equal)) {
            // First, because its many processes take any core.
            FollowSoak.run(programs, fillShare, seconds, this::say);
        }
        if (parts.equals(List.of(Part.equal))) {
            return 0;
        }
        if (CpuAffinity.obstacle().isEmpty()) {
            serverCore = 0;
            CpuAffinity.pinThisProcess(1);
            say("the source on core 0; the follower and the driver on core 1");
        }
        TextTable table = new TextTable().row("source", "offered/s", "written/s", "p50 ms", "p99 ms", "max ms");
        if (parts.contains(Part.lag)) {
            try (SystemUnderTest peer = SystemUnderTest.of("Redis", startRedis(serverCore))) {
                measureLag(table, peer, 30_000);
            }
        }
        for (int nodes : List.of(1, 3)) {
            if (parts.contains(Part.lag)
                    || parts.contains(Part.large)
                    || parts.contains(nodes == 1 ? Part.stalled : Part.feed)) {
                measure(table, nodes);
            }
        }
        say(parts.contains(Part.lag) ? table : "");
        return 0;
    }

    private ServerUnderTest startRedis(int core) throws IOException {
        return ServerUnderTest.redis(programs.getFirst(), core, List.of("--repl-diskless-sync-delay", "0"));
    }

    private void measure(TextTable table, int nodes) throws IOException {
        SystemUnderTest.Starter node = options -> ServerUnderTest.ringtail(serverCore, MEMORY_MEGABYTES, options);
        try (SystemUnderTest source = SystemUnderTest.ringtail("Ringtail", nodes, true, node)) {
            if (parts.contains(Part.lag)) {
                measureLag(table, source, nodes == 1 ? 30_000 : 10_000);
            }
            if (parts.contains(Part.large)) {
                try (ServerUnderTest follower = startRedis(serverCore < 0 ? -1 : 1)) {
                    FollowLarge.run(source, follower, elements, seconds, this::say);
                }
            }
            if (nodes == 1 && parts.contains(Part.stalled)) {
                measureStalled(source);
            } else if (nodes > 1 && parts.contains(Part.feed)) {
                say("a feed goes on %.0f ms after its node is killed", FollowLag.feedFailoverMillis(source));
            }
        }
    }

    private void measureLag(TextTable table, SystemUnderTest source, int rate) throws IOException {
        try (ServerUnderTest follower = startRedis(serverCore < 0 ? -1 : 1)) {
            FollowLag lag = new FollowLag(source, follower);
            double warmUp = source.name().startsWith("Redis")
                    ? 0
                    : warmupSeconds * source.servers().size();
            for (double done = 0; done < warmUp; done += WARM_UP_STEP_SECONDS) {
                progress("warm-up: " + lag.measure(rate * Math.min(1, 0.2 + 2 * done / warmUp), WARM_UP_STEP_SECONDS));
            }
            for (int offered : List.of(rate, rate / 5)) {
                List<FollowLag.Round> all = new ArrayList<>();
                while (all.size() < rounds) {
                    all.add(lag.measure(offered, seconds));
                    progress(source.name() + ": " + all.getLast());
                }
                table.row(
                        source.name(),
                        (double) offered,
                        Median.of(all, FollowLag.Round::writtenPerSecond),
                        Median.of(all, FollowLag.Round::p50Millis),
                        Median.of(all, FollowLag.Round::p99Millis),
                        Median.of(all, FollowLag.Round::maxMillis));
            }
        }
    }

    /** In both cases all keys are watched: by a follower that has gone, or by one that reads nothing. */
    private void measureStalled(SystemUnderTest source) throws IOException {
        ServerUnderTest server = source.servers().getFirst();
        double[] stalledRates = new double[rounds];
        double[] awayRates = new double[rounds];
        long takenBytes = 0;
        double listBytes = 0;
        var _ = server.request("FLUSHALL");
        for (int round = 0; round < rounds; round++) {
            try (Socket stalled = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
                String handshake = "REPLCONF listening-port " + (round + 1) + "\r\nPSYNC ? -1\r\n";
                stalled.getOutputStream().write(handshake.getBytes(StandardCharsets.US_ASCII));
                // A snapshot that is begun during the flood would have many keys, and its work would be measured.
                FollowLag.await(
                        "the empty snapshot",
                        () -> Info.of(server).fields().values().stream()
                                .anyMatch(value -> value.contains("state=online")));
                var _ = FollowLag.flood(source, seconds);
                stalledRates[round] = FollowLag.flood(source, seconds);
                listBytes = Math.max(listBytes, Info.of(server).number("change_list_bytes"));
                takenBytes = Math.max(takenBytes, drain(server, stalled));
            }
            var _ = server.request("FLUSHALL");
            var _ = FollowLag.flood(source, seconds);
            awayRates[round] = FollowLag.flood(source, seconds);
            progress(String.format(
                    Locale.ROOT, "stalled: %,.0f SETs/s, gone: %,.0f", stalledRates[round], awayRates[round]));
            var _ = server.request("FLUSHALL");
        }
        say(
                "beside a follower that reads nothing: %,.0f SETs a second, %.2f of the rate without it; it was sent"
                        + " %.1f MB, and the change list has %.0f MB",
                Median.of(stalledRates), Median.ofRatios(stalledRates, awayRates), takenBytes / 1e6, listBytes / 1e6);
    }

    /** Closes a follower's link at the server, and returns the bytes that were on their way. */
    private static long drain(ServerUnderTest server, Socket follower) throws IOException {
        var _ = server.request("CLIENT", "KILL", "TYPE", "replica");
        return follower.getInputStream().transferTo(OutputStream.nullOutputStream());
    }
}
