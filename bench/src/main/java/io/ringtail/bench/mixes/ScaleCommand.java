package io.ringtail.bench.mixes;

import io.ringtail.bench.Programs;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.RedisCluster;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.simulation.scale.Counts;
import io.ringtail.simulation.scale.GrownCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench scale}: what an operation costs as a cluster grows. Confined to the main thread. */
@Command(
        name = "scale",
        description = "Measures what an operation costs in clusters of several sizes, beside Redis Cluster.")
public final class ScaleCommand extends Subcommand {
    private static final int MEMORY_LIMIT_MEGABYTES = 512;
    private static final int ANY_CORE = -1;

    @Option(names = "--nodes", paramLabel = "COUNT", split = ",", description = "the sizes; a list")
    private List<Integer> sizes = List.of(3, 6, 9);

    @Option(names = "--only", paramLabel = "MIX", split = ",", description = "the mixes, which need many keys; a list")
    private List<String> mixes = List.of("sessions", "cache", "strings");

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections to each node")
    private int clientsEach = 17;

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "operations sent at once; a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each of the three measurements of a row")
    private double seconds = 2;

    @Option(names = "--warmup-seconds", paramLabel = "SECONDS", description = "for each node of Ringtail")
    private double warmupSeconds = 40;

    @Option(names = "--keys", paramLabel = "COUNT", description = "about so many for each node")
    private int keysEach = 10_000;

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            description = "or none (default: redis-server, if it is on the path)")
    private @Nullable String redis;

    @Option(
            names = "--simulated",
            description = "count messages in the simulation, on nodes that have joined one by one")
    private boolean isSimulated;

    /** By the other columns of a row, its CPU time in the smallest cluster. */
    private final Map<List<Object>, Double> smallest = new HashMap<>();

    @Override
    protected int run() throws IOException {
        sizes.forEach(size -> requireWithin("--nodes", size, 3, isSimulated ? 200 : 30));
        pipelines.forEach(pipeline -> requireWithin("--pipeline", pipeline, 1, 1024));
        requireWithin("--clients", clientsEach, 1, 1000);
        requireWithin("--seconds", seconds, 0.01, 3600);
        requireWithin("--warmup-seconds", warmupSeconds, 0, 3600);
        requireWithin("--keys", keysEach, 1, Integer.MAX_VALUE / 200);
        List<Mix> ignored = Mix.named(mixes, Mix.known());
        List<Integer> ascending = sizes.stream().distinct().sorted().toList();
        say(isSimulated ? count(ascending) : measure(ascending));
        return 0;
    }

    private TextTable count(List<Integer> ascending) throws IOException {
        TextTable table = new TextTable()
                .row(
                        "mix",
                        "clients",
                        "pipeline",
                        "nodes",
                        "socket writes/op",
                        "messages/op",
                        "of them fetches",
                        "B/op",
                        "logged B/op",
                        "busiest node");
        try (GrownCluster cluster = new GrownCluster()) {
            for (int size : ascending) {
                cluster.growTo(size);
                progress(size + " nodes have joined");
                for (String mix : mixes) {
                    SimulatedScale filled = new SimulatedScale(cluster, mix);
                    for (ClientMode mode : ClientMode.values()) {
                        for (int pipeline : pipelines) {
                            Counts each = filled.count(mode, clientsEach, pipeline);
                            table.row(
                                    mix,
                                    name(mode),
                                    pipeline,
                                    size,
                                    each.socketWrites(),
                                    each.messages(),
                                    each.fetches(),
                                    each.bytes(),
                                    each.loggedBytes(),
                                    each.busiestNode());
                        }
                    }
                }
            }
        }
        return table;
    }

    private static String name(ClientMode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    private TextTable measure(List<Integer> ascending) throws IOException {
        TextTable table = new TextTable()
                .row(
                        "system",
                        "mix",
                        "clients",
                        "pipeline",
                        "nodes",
                        "CPU µs/op",
                        "to the smallest",
                        "compiling",
                        "estimate with a core each, ops/s");
        String peer = redis == null && Programs.isOnPath("redis-server") ? "redis-server" : redis;
        for (int size : ascending) {
            try (SystemUnderTest system = SystemUnderTest.ringtailCluster(
                    "Ringtail",
                    size,
                    true,
                    options -> ServerUnderTest.ringtail(ANY_CORE, MEMORY_LIMIT_MEGABYTES, options))) {
                measure(table, "Ringtail", system, List.of(ClientMode.values()), warmupSeconds * size);
            }
            if (peer != null && !peer.equals("none") && size % RedisCluster.COPIES == 0) {
                try (SystemUnderTest system = RedisCluster.start(peer, size / RedisCluster.COPIES)) {
                    measure(table, "Redis Cluster", system, List.of(ClientMode.CLUSTER), 0);
                }
            }
        }
        return table;
    }

    /** All mixes warm the system up first, so that no row is measured on colder code than another. */
    private void measure(TextTable table, String name, SystemUnderTest system, List<ClientMode> modes, double warmup)
            throws IOException {
        Map<String, ScaleTrial> trials = new HashMap<>();
        for (String mix : mixes) {
            trials.put(
                    mix,
                    new ScaleTrial(
                            system,
                            Mix.withFills(mix, keysEach * system.servers().size()),
                            clientsEach));
        }
        progress(system.name() + " is filled");
        double stepSeconds = warmup / 2 / (mixes.size() * modes.size() * pipelines.size());
        for (int round = 0; round < 2 && warmup > 0; round++) {
            for (ScaleTrial trial : trials.values()) {
                for (ClientMode mode : modes) {
                    for (int pipeline : pipelines) {
                        ScaleTrial.Cost ignored = trial.run(mode, pipeline, stepSeconds);
                    }
                }
            }
        }
        for (String mix : mixes) {
            for (ClientMode mode : modes) {
                for (int pipeline : pipelines) {
                    ScaleTrial.Cost cost =
                            Objects.requireNonNull(trials.get(mix)).median(mode, pipeline, seconds);
                    double first = smallest.computeIfAbsent(List.of(name, mix, mode, pipeline), _ -> cost.cpuMicros());
                    table.row(
                            name,
                            mix,
                            name(mode),
                            pipeline,
                            system.servers().size(),
                            cost.cpuMicros(),
                            cost.cpuMicros() / first,
                            cost.compilingShare(),
                            1e6 / cost.busiestCpuMicros());
                }
            }
        }
    }
}
