package io.ringtail.bench.mixes;

import io.ringtail.bench.Programs;
import io.ringtail.bench.Subcommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The benchmarks that are a file of mixes with options of their own. The options fill in the file's variables, and {@link MixesCommand} measures the rows. Confined to
 * the main thread.
 */
public final class PresetMixes {
    /** A short measurement gets a short warm-up: a second for so many operations, up to {@link #WARMUP_SECONDS_MAX}. */
    private static final double OPERATIONS_PER_WARMUP_SECOND = 20_000;

    private static final double WARMUP_SECONDS_MAX = 8;
    private static final int SECONDS_MAX = 60;

    private PresetMixes() {}

    /** {@code ringtail bench hash-sizes}. */
    @Command(
            name = "hash-sizes",
            description = "Measures what the size of a hash costs, beside Redis where a redis-server is on the path.")
    public static final class HashSizes extends Preset {
        private static final int PIPELINE = 200;

        @Option(names = "--keys", paramLabel = "COUNT", description = "hashes of ten fields that are written to disk")
        private int keys = 1_000_000;

        @Option(names = "--large", paramLabel = "COUNT", description = "fields of the large hash")
        private int largeFields = 10_000_000;

        @Option(names = "--fields", paramLabel = "COUNT", split = ",", description = "of the other hashes; a list")
        private List<Integer> sizes = List.of(10, 40, 80, 160);

        @Option(names = "--rounds", paramLabel = "COUNT", description = "pipelines of 200 in each measurement")
        private int rounds = 500;

        @Override
        List<Mix> mixes() throws IOException {
            return ofEachSize("hash-sizes.txt", sizes, Map.of("keys", keys, "large", largeFields));
        }

        @Override
        List<String> options() {
            return ofOneClient(List.of(PIPELINE), (long) rounds * PIPELINE, true);
        }
    }

    /** {@code ringtail bench sets}. */
    @Command(name = "sets", description = "Measures what a change costs in a small set and in a large one.")
    public static final class Sets extends Preset {
        @Option(names = "--small", paramLabel = "COUNT", description = "members")
        private int small = 1000;

        @Option(names = "--large", paramLabel = "COUNT", description = "members")
        private int large = 1_000_000;

        @Option(names = "--sockets", description = "also one command at a time, and beside a redis-server on the path")
        private boolean sockets;

        @Option(names = "--memory-limit", paramLabel = "MB", description = "of the server; 0 is its own default")
        private int memoryLimitMegabytes;

        @Option(names = "--rounds", paramLabel = "COUNT", description = "of each measurement")
        private int rounds = 9;

        @Option(names = "--operations", paramLabel = "COUNT", description = "of each round")
        private int operations = 20_000;

        @Override
        List<Mix> mixes() throws IOException {
            return ofEachSize("sets.txt", List.of(small, large), Map.of());
        }

        @Override
        List<String> options() {
            List<String> options =
                    ofOneClient(sockets ? List.of(1, 200) : List.of(100), (long) rounds * operations, sockets);
            if (memoryLimitMegabytes > 0) {
                options.add("--memory-limit=" + Math.max(64, memoryLimitMegabytes));
            }
            return options;
        }
    }

    /** {@code ringtail bench types}. */
    @Command(
            name = "types",
            description = "Measures the tests of redis-benchmark, beside Redis where a redis-server is on the path.")
    public static final class Types extends Preset {
        @Option(names = "--tests", paramLabel = "NAME", split = ",", description = "as redis-benchmark names them")
        private List<String> tests = List.of();

        @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "requests sent together; a list")
        private List<Integer> pipelines = List.of(1, 16);

        @Option(
                names = "--requests",
                paramLabel = "COUNT",
                description = "of a round; ten times as many with pipelines")
        private int requests = 5_000;

        @Option(names = "--random", paramLabel = "COUNT", description = "different keys and members; 0 for one")
        private int random;

        @Option(names = "--rounds", paramLabel = "COUNT", description = "of each measurement")
        private int rounds = 11;

        @Option(names = "--warmup-rounds", paramLabel = "COUNT", description = "of half a second, before each row")
        private int warmupRounds = 8;

        @Override
        List<Mix> mixes() throws IOException {
            List<Mix> all = Mix.read("types.txt", Map.of("random", Math.max(1, random)));
            List<String> names = new ArrayList<>();
            for (String test : tests) {
                // As for redis-benchmark, "ping" and "lrange" stand for several tests.
                String name = test.toLowerCase(Locale.ROOT);
                List<String> family = all.stream()
                        .map(Mix::name)
                        .filter(row -> row.startsWith(name + "_"))
                        .toList();
                names.addAll(family.isEmpty() ? List.of(name) : family);
            }
            return names.isEmpty() ? all : Mix.named(names, all);
        }

        @Override
        List<String> options() {
            long perRound = pipelines.stream().anyMatch(depth -> depth > 1) ? 10L * requests : requests;
            return List.of(
                    "--pipeline=" + joined(pipelines),
                    "--requests=" + rounds * perRound,
                    "--seconds=" + SECONDS_MAX,
                    "--warmup-seconds=" + warmupRounds / 2.0,
                    peers(true));
        }
    }

    /** {@code ringtail bench cluster}. */
    @Command(
            name = "cluster",
            description = "Measures plain commands in a cluster, beside Redis with replicas and beside a single node.")
    public static final class Cluster extends RowsCommand {
        enum Measured {
            cluster,
            redis,
            single
        }

        @Option(names = "--systems", paramLabel = "SYSTEM", split = ",", description = "the cluster is always measured")
        private List<Measured> systems = List.of(Measured.values());

        @Option(names = "--nodes", paramLabel = "COUNT", description = "of the cluster, and copies of Redis")
        private int nodes = 3;

        @Option(names = "--spread", description = "clients connect to all nodes, and not to one")
        private boolean spread;

        public Cluster() {
            super(200_000, 1024);
        }

        @Override
        protected int run() throws IOException {
            List<String> options = List.of(
                    peers(systems.contains(Measured.redis)),
                    "--wait-per-batch",
                    "--also-single=" + systems.contains(Measured.single),
                    "--to-one-node=" + !spread);
            return measure(List.of("set", "get"), List.of("incr", "multi"), nodes, options);
        }
    }

    /** {@code ringtail bench siblings}. */
    @Command(
            name = "siblings",
            description = "Measures SET and INCR where the last writer wins, beside a node that keeps siblings.")
    public static final class Siblings extends RowsCommand {

        public Siblings() {
            super(100_000, 1024);
        }

        @Override
        protected int run() throws IOException {
            List<String> options = List.of(peers(false), "--also-setting=keyspace \"\" conflict siblings");
            return measure(List.of("set", "incr"), List.of(), 1, options);
        }
    }

    /** {@code ringtail bench values}. */
    @Command(
            name = "values",
            description = "Measures commands that read or change a little of a large value, beside Redis.")
    public static final class Values extends Preset {
        private static final double WARMUP_SECONDS = 3;

        /** No command begins within so many bytes of the end. */
        private static final int MARGIN_BYTES = 100;

        @Option(names = "--size", paramLabel = "MB", description = "of the value")
        private int megabytes = 100;

        @Option(names = "--operations", paramLabel = "COUNT", description = "of each measurement")
        private int operations = 500;

        @Option(names = "--lines", paramLabel = "COUNT", description = "appended to one key before append-lines")
        private int lines = 10_000;

        @Option(names = "--flushed", description = "write the value to a table before it is read")
        private boolean flushed;

        @Override
        List<Mix> mixes() throws IOException {
            long bytes = megabytes * 1_000_000L;
            return Mix.read(
                    "values.txt",
                    Map.of(
                            "last",
                            bytes - 1,
                            "range",
                            bytes - MARGIN_BYTES,
                            "lines",
                            lines,
                            "save",
                            flushed ? "save" : ""));
        }

        @Override
        List<String> options() {
            return List.of(
                    "--clients=1",
                    "--pipeline=1",
                    "--requests=" + operations,
                    "--seconds=" + WARMUP_SECONDS,
                    "--warmup-seconds=" + WARMUP_SECONDS,
                    peers(true));
        }
    }

    /** A subcommand that gives mixes and options to {@link MixesCommand}. */
    abstract static class Preset extends Subcommand {
        abstract List<Mix> mixes() throws IOException;

        abstract List<String> options();

        @Override
        protected final int run() throws IOException {
            return measure(spec, mixes(), options());
        }
    }

    /** Measures one mix of a resource, and returns the exit code. */
    public static int measure(CommandSpec spec, String resource, String name, List<String> options) throws IOException {
        return measure(spec, Mix.named(List.of(name), Mix.read(resource)), options);
    }

    /** The option that measures Redis too, if that is wanted and it is installed. */
    public static String peers(boolean wantsRedis) {
        return "--peers=" + (wantsRedis && Programs.isOnPath("redis-server") ? "redis" : "none");
    }

    static int measure(CommandSpec spec, List<Mix> mixes, List<String> options) throws IOException {
        MixesCommand command = new MixesCommand(mixes);
        new CommandLine(command)
                .setOut(spec.commandLine().getOut())
                .setErr(spec.commandLine().getErr())
                .parseArgs(options.toArray(String[]::new));
        return command.run();
    }

    /** The mixes of a file for each value of its variable {@code size}. A mix without that variable comes once. */
    private static List<Mix> ofEachSize(String resource, List<Integer> sizes, Map<String, Integer> others)
            throws IOException {
        Map<String, Mix> byName = new LinkedHashMap<>();
        for (int size : sizes) {
            Map<String, Integer> variables = new LinkedHashMap<>(others);
            variables.put("size", size);
            Mix.read(resource, variables).forEach(mix -> byName.putIfAbsent(mix.name(), mix));
        }
        return List.copyOf(byName.values());
    }

    private static List<String> ofOneClient(List<Integer> pipelines, long operations, boolean wantsRedis) {
        return new ArrayList<>(List.of(
                "--clients=1",
                "--pipeline=" + joined(pipelines),
                "--requests=" + operations,
                "--seconds=" + SECONDS_MAX,
                "--warmup-seconds=" + Math.clamp(operations / OPERATIONS_PER_WARMUP_SECOND, 0, WARMUP_SECONDS_MAX),
                peers(wantsRedis)));
    }

    static String joined(List<Integer> numbers) {
        return numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
