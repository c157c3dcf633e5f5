package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.load.SystemUnderTest;
import io.ringtail.protocol.client.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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

    @Option(
            names = "--share-of-peer",
            paramLabel = "SHARE",
            description = "give only Ringtail a load, and make it this share of the fastest peer's highest rate")
    private @Nullable Double shareOfPeer;

    @Option(names = "--rate", paramLabel = "OPS", description = "give each system so many operations a second")
    private @Nullable Double givenRate;

    private final Map<String, String> versions = new LinkedHashMap<>();
    private final List<LatencyRow> rows = new ArrayList<>();

    @Override
    protected int run() throws IOException {
        requireWithin("--seconds", seconds, 0.01, 86_400);
        Svg.requireWritable(plot);
        Trial.Plan plan = options.plan(List.of(pipeline), Math.min(RATE_SECONDS, seconds), Long.MAX_VALUE);
        List<Mix> builtIn = Stream.concat(Mix.builtIn().stream(), Mix.read("beyond-memory.txt").stream())
                .toList();
        List<Mix> mixes = options.mixes(builtIn, builtIn, plan.pipelines());
        List<Contestant> contestants = options.takePlaces(this::progress);
        if (shareOfPeer != null) {
            requireWithin("--share-of-peer", shareOfPeer, 0.001, 1);
            if (givenRate != null || contestants.stream().noneMatch(Contestant::isPeer)) {
                throw new IllegalArgumentException("--share-of-peer needs a peer, and no --rate");
            }
        } else if (givenRate != null) {
            requireWithin("--rate", givenRate, 1, 10_000_000);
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
            if (shareOfPeer != null && contestant.isPeer()) {
                return measured;
            }
            double rate = rateOf(contestants, rates);
            Trial.OnSchedule run = trial.onSchedule(pipeline, rate, seconds, options.hasDriverOwnCore());
            measured.addFirst(new LatencyRow(mix.name(), contestant.name(), highestRate, rate, run));
            progress(measured.getFirst().line().strip());
            if (!contestant.isPeer()) {
                tellLongTurns(system);
            }
            return measured;
        }
    }

    private double rateOf(List<Contestant> contestants, List<Double> highestRates) {
        if (shareOfPeer != null) {
            return shareOfPeer
                    * IntStream.range(0, contestants.size())
                            .filter(i -> contestants.get(i).isPeer())
                            .mapToDouble(highestRates::get)
                            .max()
                            .orElseThrow();
        }
        return givenRate != null ? givenRate : Collections.min(highestRates) / 2;
    }

    private void tellLongTurns(SystemUnderTest system) throws IOException {
        for (ServerUnderTest server : system.servers()) {
            if (server.request("LATENCY", "DOCTOR") instanceof Reply.Bulk report) {
                report.text()
                        .lines()
                        .filter(line -> !line.startsWith("No event"))
                        .forEach(this::progress);
            }
        }
    }
}
