package io.ringtail.bench.mixes;

import static io.ringtail.bench.Subcommand.requireWithin;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Programs;
import io.ringtail.bench.load.RedisBenchmark;
import io.ringtail.bench.mixes.MixClient.Waiting;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that the benchmarks of mixes share, and what they come to. Confined to the main thread. */
final class TrialOptions {
    private static final double WARMUP_SECONDS = 12;
    private static final double CLUSTER_WARMUP_SECONDS = 40;

    @Mixin
    private Lineup lineup = new Lineup();

    @Option(names = "--only", paramLabel = "MIX", split = ",", description = "measure these only; a list")
    private @Nullable List<String> only;

    @Option(names = "--file", paramLabel = "FILE", description = "mixes of your own, instead of the built-in ones")
    private @Nullable Path file;

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections, spread over the nodes of Ringtail")
    private int clients = 50;

    @Option(
            names = "--warmup-seconds",
            paramLabel = "SECONDS",
            description =
                    "for Ringtail; up to four times as long while it compiles (default: 12, and 40 for a cluster)")
    private @Nullable Double warmupSeconds;

    @Option(names = "--fill", paramLabel = "SHARE", description = "of the data that a mix starts with, up to 1")
    private double fillShare = 1;

    @Option(
            names = "--wait-per-batch",
            description = "peers with replicas get one WAIT for a batch, not for each write")
    private boolean waitsPerBatch;

    @Option(names = "--server-core", paramLabel = "CORE", description = "of all servers; -1 for any")
    private int serverCore = 0;

    @Option(names = "--driver-core", paramLabel = "CORE", description = "of the driver; -1 for any")
    private int driverCore = 1;

    @Option(names = "--driver", paramLabel = "DRIVER", description = "own, or redis-benchmark for mixes that name it")
    private String driver = "own";

    private double loadAverage;

    int nodes() {
        return lineup.nodes();
    }

    /** The names behind {@code --only}; empty for all. */
    List<String> only() {
        return only == null ? List.of() : only;
    }

    /** Whether other data than the built-in ones are asked for. */
    boolean changesData() {
        return file != null || fillShare < 1;
    }

    /** Whether several processes of each system take turns at one core. After {@link #takePlaces}. */
    boolean sharesCore() {
        return lineup.nodes() > 1 && serverCore >= 0;
    }

    /** After {@link #takePlaces}. */
    boolean hasDriverOwnCore() {
        return driverCore >= 0 && serverCore >= 0 && driverCore != serverCore;
    }

    /** Returns the contestants, and moves this process to the driver's core. */
    List<Contestant> takePlaces(Consumer<String> progress) throws IOException {
        String obstacle = CpuAffinity.obstacle();
        if (!obstacle.isEmpty()) {
            progress.accept("Nothing is pinned, as " + obstacle + ": read the figures with care.");
            serverCore = -1;
            driverCore = -1;
        }
        List<Contestant> contestants = lineup.contestants(serverCore);
        if (driverCore >= 0) {
            CpuAffinity.pinThisProcess(driverCore);
        }
        loadAverage = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        return contestants;
    }

    /** @param seconds of each measurement of the highest rate */
    Trial.Plan plan(List<Integer> pipelines, double seconds, long operationsMax) {
        double usualWarmup = lineup.nodes() == 1 ? WARMUP_SECONDS : CLUSTER_WARMUP_SECONDS;
        double warmup = warmupSeconds == null ? usualWarmup : warmupSeconds;
        requireWithin("--clients", clients, 1, 10_000);
        requireWithin("--warmup-seconds", warmup, 0, 3600);
        requireWithin("--fill", fillShare, 0, 1);
        pipelines.forEach(pipeline -> requireWithin("--pipeline", pipeline, 1, 1024));
        Waiting waiting = waitsPerBatch ? Waiting.AFTER_EACH_BATCH : Waiting.AFTER_EACH_WRITE;
        return new Trial.Plan(
                clients,
                pipelines.stream().distinct().toList(),
                fillShare,
                warmup,
                seconds,
                operationsMax,
                waiting,
                foreignDriver());
    }

    private @Nullable RedisBenchmark foreignDriver() {
        if (driver.equals("own")) {
            return null;
        }
        if (!driver.equals("redis-benchmark") || !Programs.isOnPath(driver) || lineup.nodes() > 1) {
            throw new IllegalArgumentException(
                    "--driver " + driver + ": there are own and, for one node, a redis-benchmark on the path");
        }
        return new RedisBenchmark(CpuAffinity.obstacle().isEmpty() ? driverCore : -1);
    }

    /**
     * Returns the mixes that are asked for and are measured with one of these pipelines.
     *
     * @param nameable what {@code --only} chooses from
     */
    List<Mix> mixes(List<Mix> builtIn, List<Mix> nameable, List<Integer> pipelines) throws IOException {
        if (file != null && (!Files.isReadable(file) || Files.isDirectory(file))) {
            throw new IllegalArgumentException("--file " + file + ": it cannot be read");
        }
        List<Mix> all = file == null ? builtIn : Mix.parse(Files.readString(file));
        List<Mix> chosen = (only == null ? all : Mix.named(only, file == null ? nameable : all))
                .stream().filter(mix -> !mix.pipelinesOf(pipelines).isEmpty()).toList();
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException("no mix is measured with --pipeline " + pipelines);
        }
        return chosen;
    }

    /** @param versions by the names of contestants */
    String conditions(Map<String, String> versions, Trial.Plan plan, String measurements) {
        String systems = versions.entrySet().stream()
                .map(system -> system.getValue().startsWith(system.getKey())
                        ? system.getValue()
                        : system.getValue() + " as \"" + system.getKey() + "\"")
                .collect(Collectors.joining(", "));
        String nodes = lineup.nodes() == 1
                ? "One node"
                : lineup.nodes() + " nodes, peers with `WAIT 1` after each " + (waitsPerBatch ? "batch" : "write");
        return String.format(
                Locale.ROOT,
                "%s. %s; %d clients%s.%nServers on %s, driver on %s. Warm-up %.1f s, %s. Load average before: %.1f.%n",
                systems,
                nodes,
                clients,
                fillShare < 1 ? "; only " + fillShare + " of the data" : "",
                CpuAffinity.name(serverCore),
                CpuAffinity.name(driverCore),
                plan.warmupSeconds(),
                measurements,
                loadAverage);
    }
}
