package io.ringtail.bench.mixes;

import io.ringtail.bench.Median;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.LoadGenerator;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import io.ringtail.bench.load.RedisBenchmark;
import io.ringtail.bench.load.ScheduledLoad;
import io.ringtail.bench.load.ScheduledLoad.Schedule;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.load.Waits;
import io.ringtail.bench.mixes.Mix.Operation;
import io.ringtail.bench.mixes.MixClient.Waiting;
import io.ringtail.server.local.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One mix on one system that has just started: fill, warm up, time each depth of pipeline, then count the bytes that an
 * operation logs and allocates. Or, after the warm-up, run it on schedule. The caller starts and closes the system.
 * Confined to one thread, which is the driver's.
 */
final class Trial {
    private static final long ELECTION_LIMIT_MILLIS = 60_000;
    private static final int FILL_CLIENTS = 4;
    private static final int FILL_PIPELINE_MAX = 64;
    private static final int FILL_BATCH_BYTES = 1 << 20;

    /** So many operations of a fill go one by one. Three new JVMs on one core would let deep pipelines time out. */
    private static final int FILL_GENTLE_COUNT = 4096;

    private static final double WARM_UP_STEP_SECONDS = 0.5;

    private static final double WARM_UP_FACTOR_MAX = 4;
    private static final double LEAD_IN_SHARE = 0.15;
    private static final double AFTER_KILL_SECONDS = 10;
    private static final double SETTLE_SECONDS = 2;
    private static final double COUNT_SECONDS = 0.3;
    private static final int COUNT_ATTEMPTS_MAX = 4;

    /**
     * What is asked of every trial. Immutable.
     *
     * @param fillShare of the data that a mix starts with, 0 to 1
     * @param warmupSeconds for Ringtail, at least; a peer has no compiler, and gets a moment of each pipeline
     * @param operationsMax a measurement ends before its seconds when so many are done
     * @param waiting applies to systems whose clients must wait for replicas themselves
     * @param foreignDriver sends the operations in place of the load generator; null for that
     */
    record Plan(
            int clients,
            List<Integer> pipelines,
            double fillShare,
            double warmupSeconds,
            double seconds,
            long operationsMax,
            Waiting waiting,
            @Nullable RedisBenchmark foreignDriver) {}

    /** What a run on schedule came to. Counts are sums over all nodes, and NaN for a peer. Immutable. */
    record OnSchedule(
            Waits waits,
            double flushes,
            double compactions,
            double collectorPauses,
            double longestPauseMillis,
            double cpuMicros,
            double megabytesAboveIdle) {}

    private final Plan plan;
    private final Mix mix;
    private final SystemUnderTest system;
    private final List<ServerUnderTest> alive;
    private final ErrorTally errors;
    private final Draws draws = new Draws(1, System::currentTimeMillis);
    private boolean isRingtail;
    private double idleMegabytes;
    private double savedMegabytes = Double.NaN;
    private double loadedPerSecond = Double.NaN;

    Trial(Plan plan, Mix mix, SystemUnderTest system, ErrorTally errors) {
        this.plan = plan;
        this.mix = mix;
        this.system = system;
        this.alive = new ArrayList<>(system.servers());
        this.errors = errors;
    }

    /** Fills the system, and returns the operations a second of that; NaN if the mix starts without data. */
    double load() throws IOException {
        isRingtail = Info.of(system.servers().getFirst()).isRingtail();
        awaitLeaders();
        idleMegabytes = system.sum(ServerUnderTest::anonymousMegabytes);
        long startNanos = System.nanoTime();
        long loaded = 0;
        for (Operation fill : mix.fills()) {
            loaded += fill(fill);
            loadedPerSecond = loaded * 1e9 / (System.nanoTime() - startNanos);
        }
        return loadedPerSecond;
    }

    /** Fills the system and warms it up. */
    void prepare() throws IOException {
        double ignored = load();
        if (mix.conditions().saves()) {
            savedMegabytes = system.sum(Trial::save) / 1e6;
        }
        for (Map.Entry<String, String> setting : mix.conditions().settings().entrySet()) {
            for (ServerUnderTest server : system.servers()) {
                server.configure(setting.getKey(), setting.getValue());
            }
        }
        if (plan.warmupSeconds > 0) {
            warmUp(isRingtail ? plan.warmupSeconds : 0);
        }
    }

    /**
     * Warms the system up again. After its first stops a JVM takes new branches, and compiles much code again. So it
     * does after the {@code INFO} with which a {@link Series} begins.
     */
    void rehearse() throws IOException {
        if (plan.warmupSeconds > 0) {
            List<Info> ignored = system.ofEach(Info::of);
            warmUp(Math.min(plan.seconds, plan.warmupSeconds));
        }
    }

    /** Returns the bytes of Ringtail's tables, or of a peer's RDB file; NaN for a peer that has none. */
    private static double save(ServerUnderTest server) throws IOException {
        server.request("SAVE");
        Path dump = server.directory().resolve("dump.rdb");
        return Files.exists(dump) ? Files.size(dump) : Info.of(server).number("table_bytes");
    }

    /** Operations a second of a system that is prepared. */
    double highestRate(int pipeline) throws IOException {
        double rate = drive(pipeline, plan.seconds).requestsPerSecond();
        errors.requireNone(system.name());
        return rate;
    }

    /** Gives a system that is prepared so many operations a second. */
    OnSchedule onSchedule(int pipeline, double rate, double seconds, boolean hasOwnCore) throws IOException {
        awaitLeaders();
        // The system catches up on what it has missed while it was stopped, and the driver's code is compiled.
        double settleSeconds = Math.min(SETTLE_SECONDS, plan.warmupSeconds);
        Waits ignored = driveOnSchedule(new Schedule(plan.clients, pipeline, rate, settleSeconds, hasOwnCore));
        List<Info> before = new ArrayList<>();
        for (ServerUnderTest server : isRingtail ? system.servers() : List.<ServerUnderTest>of()) {
            server.request("CONFIG", "RESETSTAT");
            before.add(Info.of(server));
        }
        double cpuBefore = system.sum(ServerUnderTest::cpuSeconds);
        Waits waits = driveOnSchedule(new Schedule(plan.clients, pipeline, rate, seconds, hasOwnCore));
        double cpuMicros = (system.sum(ServerUnderTest::cpuSeconds) - cpuBefore) * 1e6 / waits.count();
        errors.requireNone(system.name());
        double flushes = isRingtail ? 0 : Double.NaN;
        double compactions = flushes;
        double pauses = flushes;
        double longestMillis = flushes;
        for (int i = 0; i < before.size(); i++) {
            Info after = Info.of(system.servers().get(i));
            flushes += after.growth("rdb_saves", before.get(i));
            compactions += after.growth("compactions", before.get(i));
            pauses += after.number("gc_pauses");
            longestMillis = Math.max(longestMillis, after.number("gc_pause_max_millis"));
        }
        double megabytes = system.sum(ServerUnderTest::anonymousMegabytes) - idleMegabytes;
        return new OnSchedule(waits, flushes, compactions, pauses, longestMillis, cpuMicros, megabytes);
    }

    /** Stops the servers that are alive where they are. */
    void pause() throws IOException {
        for (ServerUnderTest server : alive) {
            server.pause();
        }
    }

    /** Adds a measurement. A moment of load comes first, in which a system that was stopped catches up. */
    void measure(Series series) throws IOException {
        if (plan.warmupSeconds > 0) {
            double seconds = plan.seconds * LEAD_IN_SHARE;
            series.count(drive(series.pipeline, seconds, plan.operationsMax).requests());
        }
        series.add(time(series));
    }

    /** Adds the bytes of an operation to the figures of each depth of pipeline. */
    void countBytes(Map<Integer, Map<Figure, Double>> rows) throws IOException {
        try (Allocations allocations = new Allocations()) {
            if (isRingtail) {
                for (ServerUnderTest server : system.servers()) {
                    allocations.attach(server);
                }
            }
            for (Map.Entry<Integer, Map<Figure, Double>> row : rows.entrySet()) {
                countBytes(row.getKey(), allocations, isRingtail ? COUNT_ATTEMPTS_MAX : 1)
                        .forEach((figure, count) ->
                                row.getValue().merge(figure, count, (known, _) -> known.isNaN() ? count : known));
            }
        }
    }

    /**
     * Kills the node that has worked most, which leads the key of a mix that has one. Adds the time of the failover
     * and the rates after it to the figures. Does nothing to a peer.
     */
    void killNode(Map<Integer, Map<Figure, Double>> rows, int repeats) throws IOException {
        if (!isRingtail) {
            return;
        }
        List<Integer> pipelines = mix.pipelinesOf(plan.pipelines);
        double[] before = cpuSeconds();
        drive(pipelines.getLast(), plan.seconds);
        double[] after = cpuSeconds();
        int busiest = IntStream.range(0, after.length)
                .boxed()
                .max(Comparator.comparingDouble(i -> after[i] - before[i]))
                .orElseThrow();
        alive.remove(busiest);
        double millis = Failover.millis(system, busiest, mix, draws);
        double secondsLeft = Math.min(AFTER_KILL_SECONDS - millis / 1000, plan.warmupSeconds);
        if (secondsLeft > 0) {
            drive(pipelines.getLast(), secondsLeft);
        }
        for (int pipeline : pipelines) {
            double[] rates = new double[repeats];
            for (int i = 0; i < repeats; i++) {
                rates[i] = highestRate(pipeline);
            }
            Objects.requireNonNull(rows.get(pipeline))
                    .putAll(Map.of(Figure.FAILOVER, millis, Figure.RATE_AFTER_KILL, Median.of(rates)));
        }
    }

    /** A new cluster refuses writes to the partitions that have not elected a leader yet. */
    private void awaitLeaders() throws IOException {
        Polling.Condition haveLeaders = () -> system.ofEach(Info::of).stream().noneMatch(Info::lacksLeaders);
        if (!Polling.await(ELECTION_LIMIT_MILLIS, haveLeaders)) {
            throw new IOException("some partitions elect no leader");
        }
    }

    /** Returns the number of operations. */
    private long fill(Operation fill) throws IOException {
        int pipeline = Math.clamp(FILL_BATCH_BYTES / fill.template().sizeMax(), 1, FILL_PIPELINE_MAX);
        long count = (long) Math.ceil(fill.count() * plan.fillShare);
        Draws fromZero = Draws.from(0);
        long gentleCount = Math.min(count, FILL_GENTLE_COUNT);
        fill(fill, 1, gentleCount, fromZero);
        if (count > gentleCount) {
            fill(fill, pipeline, count - gentleCount, fromZero);
        }
        return count;
    }

    private void fill(Operation fill, int pipeline, long count, Draws draws) throws IOException {
        Waiting waiting = system.replicasAwaited() > 0 ? Waiting.AFTER_EACH_BATCH : Waiting.NEVER;
        LoadGenerator.run(
                system.ports(),
                new Extent(FILL_CLIENTS, pipeline, count, Double.MAX_VALUE),
                _ -> new MixClient(List.of(fill), pipeline, waiting, draws, errors));
        if (errors.count() > 0) {
            throw new IOException("it refused a part of its data");
        }
    }

    /** Goes on beyond its seconds while the compilers are busy, but not for ever. */
    private void warmUp(double seconds) throws IOException {
        double secondsMax = isRingtail ? WARM_UP_FACTOR_MAX * plan.warmupSeconds : seconds;
        WarmUp.run(system, seconds, secondsMax, () -> {
            for (int pipeline : mix.pipelinesOf(plan.pipelines)) {
                drive(pipeline, Math.min(WARM_UP_STEP_SECONDS, plan.warmupSeconds));
            }
        });
    }

    private double[] cpuSeconds() throws IOException {
        return system.ofEach(ServerUnderTest::cpuSeconds).stream()
                .mapToDouble(Double::doubleValue)
                .toArray();
    }

    /** A load with error replies has no rate: a refusal is faster than the work. */
    private Map<Figure, Double> time(Series series) throws IOException {
        long errorsBefore = errors.count();
        double compilerBefore = system.compilerSeconds();
        double[] cpuBefore = cpuSeconds();
        LoadResult result = drive(series.pipeline, plan.seconds, plan.operationsMax);
        series.count(result.requests());
        double[] cpu = cpuSeconds();
        Arrays.setAll(cpu, i -> cpu[i] - cpuBefore[i]);
        double cpuSeconds = Arrays.stream(cpu).sum();
        double compilerSeconds = Math.max(0, system.compilerSeconds() - compilerBefore);
        double megabytes = system.sum(ServerUnderTest::anonymousMegabytes);
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.RATE, errors.count() == errorsBefore ? result.requestsPerSecond() : Double.NaN);
        figures.put(Figure.P50, result.p50Micros());
        figures.put(Figure.P99, result.p99Micros());
        figures.put(Figure.CPU, cpuSeconds * 1e6 / result.requests());
        figures.put(Figure.CPU_WITHOUT_COMPILERS, Math.max(0, cpuSeconds - compilerSeconds) * 1e6 / result.requests());
        figures.put(Figure.BUSIEST_CPU, Arrays.stream(cpu).max().orElseThrow() * 1e6 / result.requests());
        figures.put(Figure.COMPILING, compilerSeconds / result.seconds());
        figures.put(Figure.RESIDENT, megabytes);
        figures.put(Figure.ABOVE_IDLE, Math.max(0, megabytes - idleMegabytes));
        figures.put(Figure.DRIVER_BUSY, result.driverBusy());
        figures.put(Figure.SAVED, savedMegabytes);
        figures.put(Figure.LOADED, loadedPerSecond);
        return figures;
    }

    /** Repeats a short load until no table was written during it, because a table hides the logged bytes. */
    private Map<Figure, Double> countBytes(int pipeline, Allocations allocations, int attemptsMax) throws IOException {
        List<ServerUnderTest> servers = system.servers();
        for (int attempt = 1; ; attempt++) {
            List<Info> before = system.ofEach(Info::of);
            double allocatedBefore = allocations.bytes();
            long count = drive(pipeline, Math.min(COUNT_SECONDS, plan.seconds)).requests();
            double allocated = allocations.bytes() - allocatedBefore;
            double logged = 0;
            for (int i = 0; i < servers.size(); i++) {
                logged += Info.of(servers.get(i)).loggedBytesSince(before.get(i));
            }
            if (!Double.isNaN(logged) || attempt == attemptsMax) {
                return Map.of(Figure.LOGGED, logged / count, Figure.ALLOCATED, allocated / count);
            }
        }
    }

    private LoadResult drive(int pipeline, double seconds) throws IOException {
        return drive(pipeline, seconds, Long.MAX_VALUE);
    }

    private LoadResult drive(int pipeline, double seconds, long operationsMax) throws IOException {
        Extent extent = new Extent(plan.clients, pipeline, operationsMax, seconds);
        int[] ports = Arrays.stream(system.ports())
                .filter(port -> alive.stream().anyMatch(server -> server.port() == port))
                .toArray();
        LoadResult result = plan.foreignDriver == null
                ? LoadGenerator.run(
                        ports, extent, _ -> client(pipeline), mix.conditions().subscribers())
                : plan.foreignDriver.run(ports[0], extent, mix.conditions().redisBenchmark());
        if (mix.conditions().findsAll() && result.missing() > 0) {
            throw new IOException("it has lost keys: " + result.missing() + " replies were null");
        }
        return result;
    }

    private Waits driveOnSchedule(Schedule schedule) throws IOException {
        return ScheduledLoad.run(system.ports(), schedule, _ -> client(schedule.pipeline()));
    }

    private MixClient client(int pipeline) {
        Waiting waiting = system.replicasAwaited() > 0 ? plan.waiting : Waiting.NEVER;
        return new MixClient(mix.operations(), pipeline, waiting, draws, errors);
    }
}
