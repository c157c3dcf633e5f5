package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.mixes.Mix.Operation;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The load under which the build records which classes a JVM has to load: every type, transactions, scripts and waiting
 * clients, at all nodes of a cluster. It measures nothing.
 */
@Command(name = "train", hidden = true, description = "Sends all kinds of work to servers on this machine.")
public final class TrainCommand extends Subcommand {
    private static final int CLIENTS = 24;
    private static final int FILL_PIPELINE = 32;
    private static final List<Integer> PIPELINES = List.of(16, 1);

    @Option(names = "--ports", required = true, split = ",", paramLabel = "PORT")
    private int[] ports = {};

    @Option(names = "--seconds", defaultValue = "0.5", description = "of each mix at each depth of pipeline")
    private double seconds;

    @Option(names = "--rounds", defaultValue = "1", paramLabel = "COUNT")
    private int rounds;

    private final ErrorTally errors = new ErrorTally();

    @Override
    protected int run() throws IOException {
        List<Mix> mixes = Mix.read("training.txt");
        for (Mix mix : mixes) {
            for (Operation fill : mix.fills()) {
                run(List.of(fill), new Extent(CLIENTS, FILL_PIPELINE, fill.count(), Double.MAX_VALUE));
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (Mix mix : mixes) {
                for (int pipeline : mix.pipelinesOf(PIPELINES)) {
                    long count = run(mix.operations(), new Extent(CLIENTS, pipeline, Long.MAX_VALUE, seconds));
                    say(mix.name() + " by " + pipeline + ": " + count + " operations");
                }
            }
        }
        if (errors.count() > 0) {
            progress(errors.summary());
        }
        return errors.count() > 0 ? 1 : 0;
    }

    private long run(List<Operation> operations, Extent extent) throws IOException {
        return MixClient.run(ports, extent, operations, Draws.from(0), errors).requests();
    }
}
