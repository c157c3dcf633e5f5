package io.ringtail.bench.mixes;

import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench loading}: how fast a server that has just started takes its first data. Each measurement has
 * new servers, so the time of the JVM's compilers is part of it. Confined to the main thread.
 */
@Command(
        name = "loading",
        description = "Measures how fast a server that has just started takes a million elements of each type.")
public final class LoadingCommand extends Subcommand {
    private static final List<Integer> PIPELINES = List.of(1);

    @Mixin
    private TrialOptions options = new TrialOptions();

    @Option(names = "--rounds", paramLabel = "COUNT", description = "each with new servers; figures are medians")
    private int rounds = 3;

    @Override
    protected int run() throws IOException {
        requireWithin("--rounds", rounds, 1, 1000);
        Trial.Plan plan = options.plan(PIPELINES, 0, Long.MAX_VALUE);
        List<Mix> builtIn = Mix.read("loading.txt");
        List<Mix> mixes = options.mixes(builtIn, builtIn, PIPELINES);
        List<Contestant> contestants = options.takePlaces(this::progress);
        TextTable table = new TextTable().row("data", "system", "commands a second", "Ringtail's ratio");
        for (Mix mix : mixes) {
            double[][] rates = measure(plan, mix, contestants);
            for (int i = 0; i < contestants.size(); i++) {
                table.row(
                        mix.name(),
                        contestants.get(i).name(),
                        Median.of(rates[i]),
                        i == 0 ? "" : Median.ofRatios(rates[0], rates[i]));
            }
        }
        say(table);
        return 0;
    }

    /** The rates of each contestant, by round. */
    private double[][] measure(Trial.Plan plan, Mix mix, List<Contestant> contestants) throws IOException {
        double[][] rates = new double[contestants.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < contestants.size(); i++) {
                try (SystemUnderTest system = contestants.get(i).starter().start(mix)) {
                    rates[i][round] = new Trial(plan, mix, system, new ErrorTally()).load();
                }
            }
        }
        return rates;
    }
}
