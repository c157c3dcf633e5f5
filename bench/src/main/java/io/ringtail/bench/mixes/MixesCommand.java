package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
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
 * {@code ringtail bench mixes}: a {@link Heat} for each mix. A contestant that fails does not end the run. Progress
 * goes to the standard error, and the report to the standard output. Confined to the main thread.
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
            description = "measurements of each row, at which the warm systems take turns")
    private int repeats = 5;

    @Option(names = "--requests", paramLabel = "COUNT", description = "operations of each measurement at most")
    private @Nullable Long requests;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "each with new servers; figures are medians")
    private int rounds = 1;

    @Option(names = "--kill", description = "in the end kill the busiest node of Ringtail, and measure again")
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
            for (Mix mix : plan.foreignDriver() == null ? List.<Mix>of() : mixes) {
                if (mix.conditions().redisBenchmark().isEmpty()) {
                    throw new IllegalArgumentException("only the driver 'own' sends the commands of " + mix.name());
                }
            }
            contestants = options.takePlaces(spec.commandLine().getErr());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        Report report = new Report(contestants, options.sharesCore());
        for (int round = 1; round <= rounds; round++) {
            for (Mix mix : mixes) {
                new Heat(plan, mix, new Recorder(mix, report))
                        .run(round % 2 == 1 ? contestants : contestants.reversed(), repeats, kills);
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        String count = requests == null ? "" : " or " + requests + " operations";
        String measurements =
                String.format(Locale.ROOT, "%d turns of %.1f s%s, rounds: %d", repeats, seconds, count, rounds);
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

    private final class Recorder implements Heat.Listener {
        private final Mix mix;
        private final Report report;

        Recorder(Mix mix, Report report) {
            this.mix = mix;
            this.report = report;
        }

        @Override
        public void started(Contestant contestant, String version) {
            versions.put(contestant.name(), version);
        }

        @Override
        public void failed(Contestant contestant, String reason, String lastOutput) {
            if (!lastOutput.isEmpty()) {
                progress("The last output of " + contestant.name() + ":" + lastOutput);
            }
            failures.add(title(contestant) + ": " + reason);
            progress(failures.getLast());
        }

        @Override
        public void measured(Contestant contestant, int pipeline, Map<Figure, Double> figures) {
            report.add(new Report.Row(mix.name(), pipeline), contestant, figures);
            String rate = TextTable.number(figures.getOrDefault(Figure.RATE, Double.NaN));
            progress(title(contestant) + ", pipeline " + pipeline + ": " + rate + " ops/s");
        }

        private String title(Contestant contestant) {
            return mix.name() + ", " + contestant.name();
        }
    }

    private void progress(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }
}
