package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.io.PrintWriter;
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
    @Mixin
    private TrialOptions options = new TrialOptions();

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "operations sent at once; a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each measurement")
    private double seconds = 2;

    @Option(
            names = "--repeats",
            paramLabel = "COUNT",
            description = "measurements of each row on the same warm servers")
    private int repeats = 5;

    @Option(names = "--requests", paramLabel = "COUNT", description = "operations of each measurement at most")
    private @Nullable Long requests;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "each with new servers; figures are medians")
    private int rounds = 1;

    @Option(names = "--kill", description = "in the end kill the busiest node of Ringtail, and time the failover")
    private boolean kills;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();

    /** In place of the built-in mixes; null for those. */
    private final @Nullable List<Mix> preset;

    public MixesCommand() {
        this(null);
    }

    MixesCommand(@Nullable List<Mix> preset) {
        this.preset = preset;
    }

    @Override
    public Integer call() throws IOException {
        Trial.Plan plan;
        List<Mix> mixes;
        List<Contestant> contestants;
        try {
            TrialOptions.requireWithin("--rounds", rounds, 1, 1000);
            TrialOptions.requireWithin("--repeats", repeats, 1, 1000);
            TrialOptions.requireWithin("--seconds", seconds, 0.01, 3600);
            if (kills && options.nodes() < 3) {
                throw new IllegalArgumentException("--kill needs --nodes 3 or more");
            }
            long operationsMax = requests == null ? Long.MAX_VALUE : requests;
            TrialOptions.requireWithin("--requests", operationsMax, 1, Long.MAX_VALUE);
            plan = options.plan(pipelines, seconds, operationsMax);
            mixes = preset == null ? options.mixes(Mix.builtIn(), Mix.known(), plan.pipelines()) : preset;
            contestants = options.takePlaces(spec.commandLine().getErr());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        Report report = new Report(contestants);
        for (int round = 1; round <= rounds; round++) {
            for (Mix mix : mixes) {
                for (Contestant contestant : round % 2 == 1 ? contestants : contestants.reversed()) {
                    measure(plan, mix, contestant, report);
                }
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        String count = requests == null ? "" : " or " + requests + " operations";
        String measurements =
                String.format(Locale.ROOT, "%d measurements of %.1f s%s, rounds: %d", repeats, seconds, count, rounds);
        out.println(options.conditions(versions, plan, measurements));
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
        try (SystemUnderTest system = contestant.starter().start(mix)) {
            versions.put(contestant.name(), Info.of(system.servers().getFirst()).version());
            try {
                Trial trial = new Trial(plan, mix, system, errors);
                measured = trial.run(repeats);
                if (kills) {
                    double millis = trial.failoverMillis(
                            mix.pipelinesOf(plan.pipelines()).getLast());
                    measured.values().forEach(figures -> figures.put(Figure.FAILOVER, millis));
                }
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
        for (int pipeline : mix.pipelinesOf(plan.pipelines())) {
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
}
