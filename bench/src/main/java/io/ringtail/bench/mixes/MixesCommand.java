package io.ringtail.bench.mixes;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.bench.mixes.MixClient.Waiting;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ringtail bench mixes}: a {@link Trial} of each mix on each contestant, one after the other, so that no system
 * works in the background of another. A trial that fails does not end the run. Progress goes to the standard error, and
 * the report to the standard output. Confined to the main thread.
 */
@Command(
        name = "mixes",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures mixes of commands as applications send them, beside Redis, Valkey and Kvrocks.")
public final class MixesCommand implements Callable<Integer> {
    private static final double WARMUP_SECONDS = 12;
    private static final double CLUSTER_WARMUP_SECONDS = 40;

    @Mixin
    private Lineup lineup = new Lineup();

    @Option(names = "--only", paramLabel = "MIX", split = ",", description = "measure these only; a list")
    private @Nullable List<String> only;

    @Option(names = "--file", paramLabel = "FILE", description = "mixes of your own, instead of the built-in ones")
    private @Nullable Path file;

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "operations sent at once; a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections, spread over the nodes of Ringtail")
    private int clients = 50;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement")
    private double seconds = 3;

    @Option(
            names = "--warmup-seconds",
            paramLabel = "SECONDS",
            description = "for Ringtail, before each mix (default: 12, and 40 for a cluster)")
    private @Nullable Double warmupSeconds;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "each with new servers; figures are medians")
    private int rounds = 1;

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

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        String obstacle = CpuAffinity.obstacle();
        if (!obstacle.isEmpty()) {
            progress("Nothing is pinned, as " + obstacle + ": read the figures with care.");
            serverCore = -1;
            driverCore = -1;
        }
        Trial.Plan plan;
        List<Mix> mixes;
        List<Contestant> contestants;
        try {
            plan = plan();
            mixes = mixes();
            contestants = lineup.contestants(serverCore);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        if (driverCore >= 0) {
            CpuAffinity.pinThisProcess(driverCore);
        }
        double loadAverage = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
        Report report = new Report(contestants);
        for (int round = 1; round <= rounds; round++) {
            for (Mix mix : mixes) {
                for (Contestant contestant : round % 2 == 1 ? contestants : contestants.reversed()) {
                    measure(plan, mix, contestant, report);
                }
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(conditions(plan, loadAverage));
        out.println(report.rates());
        if (contestants.size() > 1) {
            out.println(
                    contestants.stream().map(Contestant::name).collect(Collectors.joining(" / ", "Costs, as ", ":\n")));
        }
        out.println(report.costs());
        out.println(failures.isEmpty() ? "No reply was an error." : "Failures:\n\n* " + String.join("\n* ", failures));
        out.flush();
        return failures.isEmpty() ? 0 : 1;
    }

    private void measure(Trial.Plan plan, Mix mix, Contestant contestant, Report report) {
        String title = mix.name() + ", " + contestant.name();
        ErrorTally errors = new ErrorTally();
        Map<Integer, Map<Figure, Double>> measured = Map.of();
        try (SystemUnderTest system = contestant.starter().start()) {
            versions.put(contestant.name(), Info.of(system.servers().getFirst()).version());
            try {
                measured = new Trial(plan, mix, system, errors).run();
            } catch (IOException e) {
                progress("The last output of " + contestant.name() + ":" + system.lastOutput());
                throw e;
            }
        } catch (IOException e) {
            fail(title + ": " + e.getMessage());
        }
        if (errors.count() > 0) {
            fail(title + ": " + errors.summary());
        }
        for (int pipeline : mix.pipelinesOf(pipelines)) {
            Map<Figure, Double> figures = measured.getOrDefault(pipeline, Map.of());
            report.add(new Report.Row(mix.name(), pipeline), contestant, figures);
            String rate = TextTable.number(figures.getOrDefault(Figure.RATE, Double.NaN));
            progress(title + ", pipeline " + pipeline + ": " + rate + " ops/s");
        }
    }

    private void fail(String failure) {
        failures.add(failure);
        progress(failure);
    }

    private void progress(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }

    private String conditions(Trial.Plan plan, double loadAverage) {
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
                "%s. %s; %d clients%s.%nServers on %s, driver on %s. Warm-up %.1f s, measurements of %.1f s, rounds:"
                        + " %d. Load average before: %.1f.%n",
                systems,
                nodes,
                clients,
                fillShare < 1 ? "; only " + fillShare + " of the data" : "",
                CpuAffinity.name(serverCore),
                CpuAffinity.name(driverCore),
                plan.warmupSeconds(),
                seconds,
                rounds,
                loadAverage);
    }

    private Trial.Plan plan() {
        double usualWarmup = lineup.nodes() == 1 ? WARMUP_SECONDS : CLUSTER_WARMUP_SECONDS;
        double warmup = warmupSeconds == null ? usualWarmup : warmupSeconds;
        requireWithin("--clients", clients, 1, 1000);
        requireWithin("--rounds", rounds, 1, 1000);
        requireWithin("--seconds", seconds, 0.01, 3600);
        requireWithin("--warmup-seconds", warmup, 0, 3600);
        requireWithin("--fill", fillShare, 0, 1);
        pipelines = pipelines.stream().distinct().toList();
        pipelines.forEach(pipeline -> requireWithin("--pipeline", pipeline, 1, 1024));
        Waiting waiting = waitsPerBatch ? Waiting.AFTER_EACH_BATCH : Waiting.AFTER_EACH_WRITE;
        return new Trial.Plan(clients, pipelines, fillShare, warmup, seconds, waiting);
    }

    private static void requireWithin(String option, Number value, Number min, Number max) {
        if (!(value.doubleValue() >= min.doubleValue() && value.doubleValue() <= max.doubleValue())) {
            throw new IllegalArgumentException(option + " " + value + ", must be " + min + " to " + max);
        }
    }

    private List<Mix> mixes() throws IOException {
        if (file != null && (!Files.isReadable(file) || Files.isDirectory(file))) {
            throw new IllegalArgumentException("--file " + file + ": it cannot be read");
        }
        List<Mix> all = file == null ? Mix.builtIn() : Mix.parse(Files.readString(file));
        List<String> names = all.stream().map(Mix::name).toList();
        List<String> wanted = only == null ? names : only;
        for (String name : wanted) {
            if (!names.contains(name)) {
                throw new IllegalArgumentException("--only " + name + ": there are " + String.join(", ", names));
            }
        }
        List<Mix> chosen = all.stream()
                .filter(mix -> wanted.contains(mix.name())
                        && !mix.pipelinesOf(pipelines).isEmpty())
                .toList();
        if (chosen.isEmpty()) {
            throw new IllegalArgumentException("no mix is measured with --pipeline " + pipelines);
        }
        return chosen;
    }
}
