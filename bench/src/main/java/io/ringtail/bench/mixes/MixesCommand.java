package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench mixes}: a {@link Heat} for each mix. A contestant that fails does not end the run. Progress
 * goes to the standard error, and the report to the standard output. Confined to the main thread.
 */
@Command(
        name = "mixes",
        description = "Measures mixes of commands as applications send them, beside Redis, Valkey and Kvrocks.")
public final class MixesCommand extends Subcommand {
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

    @Option(names = "--random", paramLabel = "SEED", description = "draw mixes from the operations of 'bench sweep'")
    private @Nullable Long seed;

    @Option(names = "--count", paramLabel = "COUNT", description = "of random mixes, which take the seeds from SEED on")
    private int randomCount = 20;

    /** In place of the built-in mixes; null for those. */
    private final @Nullable List<Mix> preset;

    public MixesCommand() {
        this(null);
    }

    MixesCommand(@Nullable List<Mix> preset) {
        this.preset = preset;
    }

    @Override
    protected int run() throws IOException {
        requireWithin("--rounds", rounds, 1, 1000);
        requireWithin("--repeats", repeats, 1, 1000);
        requireWithin("--seconds", seconds, 0.01, 3600);
        if (kills && options.nodes() < 3) {
            throw new IllegalArgumentException("--kill needs --nodes 3 or more");
        }
        long operationsMax = requests == null ? Long.MAX_VALUE : requests;
        requireWithin("--requests", operationsMax, 1, Long.MAX_VALUE);
        Trial.Plan plan = options.plan(pipelines, seconds, operationsMax);
        List<Mix> mixes = preset == null ? chosenMixes(plan) : preset;
        for (Mix mix : plan.foreignDriver() == null ? List.<Mix>of() : mixes) {
            if (mix.conditions().redisBenchmark().isEmpty()) {
                throw new IllegalArgumentException("only the driver 'own' sends the commands of " + mix.name());
            }
        }
        List<Contestant> contestants = options.takePlaces(this::progress);
        Report report = new Report(contestants, options.sharesCore());
        for (int round = 1; round <= rounds; round++) {
            for (Mix mix : mixes) {
                new Heat(plan, mix, report, this::progress)
                        .run(round % 2 == 1 ? contestants : contestants.reversed(), repeats, kills);
            }
        }
        String count = requests == null ? "" : " or " + requests + " operations";
        String measurements =
                String.format(Locale.ROOT, "%d turns of %.1f s%s, rounds: %d", repeats, seconds, count, rounds);
        say(options.conditions(report.versions, plan, measurements));
        say(report.rates());
        if (contestants.size() > 1) {
            say(contestants.stream().map(Contestant::name).collect(Collectors.joining(" / ", "Costs, as ", ":\n")));
        }
        say(report.costs());
        say(
                report.failures.isEmpty()
                        ? "No reply was an error."
                        : "Failures:\n\n* " + String.join("\n* ", report.failures));
        return report.failures.isEmpty() ? 0 : 1;
    }

    private List<Mix> chosenMixes(Trial.Plan plan) throws IOException {
        if (seed == null) {
            return options.mixes(Mix.builtIn(), Mix.known(), plan.pipelines());
        }
        requireWithin("--count", randomCount, 1, 1000);
        List<Family> families = Family.all();
        List<Mix> drawn = LongStream.iterate(seed, each -> each + 1)
                .limit(randomCount)
                .mapToObj(each -> RandomMix.of(each, families, SweptKeys.KEYS_MAX))
                .toList();
        List<Mix> chosen = options.mixes(drawn, drawn, plan.pipelines());
        chosen.forEach(mix -> progress(mix.toText()));
        return chosen;
    }
}
