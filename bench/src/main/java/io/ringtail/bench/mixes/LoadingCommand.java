package io.ringtail.bench.mixes;

import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.SystemUnderTest;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ringtail bench loading}: how fast a server that has just started takes its first data. Each measurement has
 * new servers, so the time of the JVM's compilers is part of it. Confined to the main thread.
 */
@Command(
        name = "loading",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures how fast a server that has just started takes a million elements of each type.")
public final class LoadingCommand implements Callable<Integer> {
    private static final List<Integer> PIPELINES = List.of(1);

    @Mixin
    private TrialOptions options = new TrialOptions();

    @Option(names = "--rounds", paramLabel = "COUNT", description = "each with new servers; figures are medians")
    private int rounds = 3;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        Trial.Plan plan;
        List<Mix> mixes;
        List<Contestant> contestants;
        try {
            TrialOptions.requireWithin("--rounds", rounds, 1, 1000);
            plan = options.plan(PIPELINES, 0);
            List<Mix> builtIn = Mix.read("loading.txt");
            mixes = options.mixes(builtIn, builtIn, PIPELINES);
            contestants = options.takePlaces(spec.commandLine().getErr());
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        TextTable table = new TextTable().row("data", "system", "commands a second", "Ringtail's ratio");
        for (Mix mix : mixes) {
            double[][] rates = measure(plan, mix, contestants);
            for (int i = 0; i < contestants.size(); i++) {
                table.row(
                        mix.name(),
                        contestants.get(i).name(),
                        TextTable.number(Median.of(rates[i])),
                        i == 0 ? "" : TextTable.number(Median.ofRatios(rates[0], rates[i])));
            }
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(table);
        out.flush();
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
