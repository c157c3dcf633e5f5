package io.ringtail.bench.mixes;

import io.ringtail.bench.Programs;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.RedisCluster;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.simulation.scale.GrownCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
    private static final int REAL_NODES_MAX = 30;
    private static final int ROUNDS = 5;

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            split = ",",
            description = "the sizes, all in memory at once; a list")
    private List<Integer> sizes = List.of(3, 6, 9);

    @Option(names = "--only", paramLabel = "MIX", split = ",", description = "the mixes, which need many keys; a list")
    private List<String> mixes = List.of("sessions", "cache", "strings");

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections to each node")
    private int clientsEach = 17;

    @Option(
            names = "--drivers",
            paramLabel = "COUNT",
            description = "threads for the clients at most; else one for each node")
    private int driversMax = REAL_NODES_MAX;

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "operations sent at once; a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each of the five measurements of a row")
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

    @Option(
            names = "--further",
            paramLabel = "MIX",
            split = ",",
            description = "more mixes for --simulated, of any keys, with plain clients; a list")
    private List<String> plainMixes = List.of();

    @Option(
            names = "--modes",
            paramLabel = "MODE",
            split = ",",
            description = "of clients: ${COMPLETION-CANDIDATES}; a list")
    private List<ClientMode> clientModes = List.of(ClientMode.values());

    @Option(names = "--loops", paramLabel = "COUNT", description = "event loops of each node")
    private int loops = 1;

    @Option(names = "--plot", paramLabel = "FILE", description = "an SVG file for the estimated rates")
    private @Nullable Path plot;

    private final List<ScaleRow> rows = new ArrayList<>();

    @Override
    protected int run() throws IOException {
        sizes.forEach(size -> requireWithin("--nodes", size, 3, isSimulated ? 200 : REAL_NODES_MAX));
        pipelines.forEach(pipeline -> requireWithin("--pipeline", pipeline, 1, 1024));
        requireWithin("--loops", loops, 1, 64);
        requireWithin("--drivers", driversMax, 1, REAL_NODES_MAX);
        requireWithin("--clients", clientsEach, 1, 1000);
        requireWithin("--seconds", seconds, 0.01, 3600);
        requireWithin("--warmup-seconds", warmupSeconds, 0, 3600);
        requireWithin("--keys", keysEach, 1, Integer.MAX_VALUE / 200);
        List<Mix> ignored =
                Mix.named(Stream.concat(mixes.stream(), plainMixes.stream()).toList(), Mix.known());
        List<Integer> ascending = sizes.stream().distinct().sorted().toList();
        if (!isSimulated) {
            int sum = ascending.stream().mapToInt(Integer::intValue).sum();
            requireWithin("the sum of --nodes", sum, 3, 2 * REAL_NODES_MAX);
        }
        if (isSimulated && plot != null) {
            throw new IllegalArgumentException("--plot needs the CPU times of real nodes, and not --simulated");
        }
        if (!isSimulated && !plainMixes.isEmpty()) {
            throw new IllegalArgumentException("--further needs --simulated");
        }
        if (plot != null) {
            Svg.requireWritable(plot);
        }
        (isSimulated ? count(ascending) : List.of(measure(ascending))).forEach(this::say);
        if (plot != null) {
            Files.writeString(plot, new ScalePlot(rows).svg());
        }
        return 0;
    }

    private List<TextTable> count(List<Integer> ascending) throws IOException {
        CountedSizes counted = new CountedSizes(load(clientModes), plainMixes, this::progress);
        try (GrownCluster cluster = new GrownCluster(loops)) {
            for (int size : ascending) {
                cluster.growTo(size);
                counted.count(cluster);
            }
        }
        return counted.tables();
    }

    private TextTable measure(List<Integer> ascending) throws IOException {
        String peer = redis == null && Programs.isOnPath("redis-server") ? "redis-server" : redis;
        try (ScaleTurns turns = new ScaleTurns("Ringtail", load(clientModes))) {
            for (int size : ascending) {
                turns.add(SystemUnderTest.ringtailCluster("Ringtail", size, true, this::startNode));
                progress(size + " nodes are filled");
            }
            turns.warmUp(warmupSeconds);
            progress("all are warm");
            rows.addAll(turns.measure(ROUNDS, seconds));
            for (int size : ascending) {
                if (size > RedisCluster.COPIES) {
                    say(
                            "When one of %d nodes is killed under %s, another needs at most %.2f times its former CPU"
                                    + " time.",
                            size, mixes.getFirst(), turns.growthOfLoadByDeath(ascending.indexOf(size), seconds));
                }
            }
        }
        try (ScaleTurns turns = new ScaleTurns("Redis Cluster", load(List.of(ClientMode.CLUSTER)))) {
            for (int size : ascending) {
                if (peer != null && !peer.equals("none") && size % RedisCluster.COPIES == 0) {
                    turns.add(RedisCluster.start(peer, size / RedisCluster.COPIES));
                }
            }
            rows.addAll(turns.measure(ROUNDS, seconds));
        }
        return ScaleRow.table(rows);
    }

    private ScaleTurns.Load load(List<ClientMode> modes) {
        return new ScaleTurns.Load(mixes, modes, pipelines, keysEach, clientsEach, driversMax);
    }

    private ServerUnderTest startNode(List<String> options) throws IOException {
        return ServerUnderTest.ringtail(
                ANY_CORE,
                MEMORY_LIMIT_MEGABYTES,
                Stream.concat(options.stream(), Stream.of("--io-threads", "" + loops))
                        .toList());
    }
}
