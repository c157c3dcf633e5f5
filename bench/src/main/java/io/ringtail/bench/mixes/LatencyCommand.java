package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench latency}: finds the highest rate of each system on a mix, and then gives each of them half of
 * the lowest of these rates on schedule. A system is filled and warmed up once; its processes are stopped while another
 * system is measured. A mix that fails does not end the run. Progress goes to the standard error, and the report to the
 * standard output. Confined to the main thread.
 */
@Command(
        name = "latency",
        description = "Measures how long clients wait at half of the highest rate, and plots that over time.")
public final class LatencyCommand extends Subcommand {
    private static final double RATE_SECONDS = 3;

    @Mixin
    private TrialOptions options = new TrialOptions();

    @Option(names = "--pipeline", paramLabel = "COUNT", description = "operations sent at once")
    private int pipeline = 1;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of each system on each mix")
    private double seconds = 300;

    @Option(names = "--plot", paramLabel = "FILE", description = "the SVG file that is written after each mix")
    private Path plot = Path.of("latency.svg");

    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<LatencyRow> rows = new ArrayList<>();

    @Override
    protected int run() throws IOException {
        requireWithin("--seconds", seconds, 0.01, 86_400);
        Path directory = plot.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || Files.isDirectory(plot)) {
            throw new IllegalArgumentException("--plot " + plot + ": it cannot be written");
        }
        Trial.Plan plan = options.plan(List.of(pipeline), Math.min(RATE_SECONDS, seconds));
        List<Mix> builtIn = Stream.concat(Mix.builtIn().stream(), Mix.read("beyond-memory.txt").stream())
                .toList();
        List<Mix> mixes = options.mixes(builtIn, builtIn, plan.pipelines());
        List<Contestant> contestants = options.takePlaces(this::progress);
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
        String measurements = String.format(Locale.ROOT, "%.1f s on schedule, pipeline %d", seconds, pipeline);
        say(options.conditions(versions, plan, measurements));
        say(LatencyRow.table(rows));
        say(failures.isEmpty() ? "The plot is " + plot + "." : "Failures:\n\n* " + String.join("\n* ", failures));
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
}
