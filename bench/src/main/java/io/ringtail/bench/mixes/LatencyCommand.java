package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ringtail bench latency}: finds the highest rate of each system on a mix, and then gives each of them half of
 * the lowest of these rates on schedule. A system is filled and warmed up once; its processes are stopped while another
 * system is measured. A mix that fails does not end the run. Progress goes to the standard error, and the report to the
 * standard output. Confined to the main thread.
 */
@Command(
        name = "latency",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures how long clients wait at half of the highest rate, and plots that over time.")
public final class LatencyCommand implements Callable<Integer> {
    private static final double RATE_SECONDS = 3;

    @Mixin
    private TrialOptions options = new TrialOptions();

    @Option(names = "--pipeline", paramLabel = "COUNT", description = "operations sent at once")
    private int pipeline = 1;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each system on each mix")
    private double seconds = 300;

    @Option(names = "--plot", paramLabel = "FILE", description = "the SVG file that is written after each mix")
    private Path plot = Path.of("latency.svg");

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<LatencyRow> rows = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        Trial.Plan plan;
        List<Mix> mixes;
        List<Contestant> contestants;
        try {
            TrialOptions.requireWithin("--seconds", seconds, 0.01, 86_400);
            Path directory = plot.toAbsolutePath().getParent();
            if (directory == null || !Files.isWritable(directory) || Files.isDirectory(plot)) {
                throw new IllegalArgumentException("--plot " + plot + ": it cannot be written");
            }
            plan = options.plan(List.of(pipeline), Math.min(RATE_SECONDS, seconds));
            List<Mix> builtIn = Stream.concat(Mix.builtIn().stream(), Mix.read("beyond-memory.txt").stream())
                    .toList();
            mixes = options.mixes(builtIn, builtIn, plan.pipelines());
            contestants = options.takePlaces(spec.commandLine().getErr());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        List<String> failures = new ArrayList<>();
        for (Mix mix : mixes) {
            try {
                rows.addAll(measure(plan, mix, contestants, new ArrayList<>()));
                Files.writeString(plot, new LatencyPlot(rows, seconds).svg());
            } catch (IOException e) {
                failures.add(mix.name() + ": " + e.getMessage());
                progress(failures.getLast());
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        String measurements = String.format(Locale.ROOT, "%.1f s on schedule, pipeline %d", seconds, pipeline);
        out.println(options.conditions(versions, plan, measurements));
        out.println(LatencyRow.table(rows));
        out.println(
                failures.isEmpty() ? "The plot is " + plot + "." : "Failures:\n\n* " + String.join("\n* ", failures));
        out.flush();
        return failures.isEmpty() ? 0 : 1;
    }

    /**
     * Measures the next contestant and all later ones, and returns their rows.
     *
     * @param rates the highest rates of the earlier contestants; the later ones are added
     */
    private List<LatencyRow> measure(Trial.Plan plan, Mix mix, List<Contestant> contestants, List<Double> rates)
            throws IOException {
        Contestant contestant = contestants.get(rates.size());
        try (SystemUnderTest system = contestant.starter().start(mix)) {
            versions.put(contestant.name(), Info.of(system.servers().getFirst()).version());
            Trial trial = new Trial(plan, mix, system, new ErrorTally());
            trial.prepare();
            double highestRate = trial.highestRate(pipeline);
            progress(mix.name() + ", " + contestant.name() + ": " + TextTable.number(highestRate) + " ops/s");
            rates.add(highestRate);
            List<LatencyRow> measured = new ArrayList<>();
            if (rates.size() < contestants.size()) {
                system.pause();
                measured.addAll(measure(plan, mix, contestants, rates));
                system.resume();
            }
            double rate = Collections.min(rates) / 2;
            Trial.OnSchedule run = trial.onSchedule(pipeline, rate, seconds);
            measured.addFirst(new LatencyRow(mix.name(), contestant.name(), highestRate, rate, run));
            progress(measured.getFirst().line().strip());
            return measured;
        }
    }

    private void progress(String line) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }
}
