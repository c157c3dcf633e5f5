package io.ringtail.bench.load;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ringtail bench load}: puts a load on a server that somebody else has started, of whatever kind, and says what
 * it answered. Confined to the main thread.
 */
@Command(
        name = "load",
        mixinStandardHelpOptions = true,
        description = {
            "Puts a load on a server of this machine that runs already, of whatever kind: SETs and then GETs of the keys",
            "key:000000000000 and on, which stay there.",
        })
public final class LoadCommand implements Callable<Integer> {
    @Option(names = "--port", paramLabel = "PORT", defaultValue = "6379", description = "of the server (default: ${DEFAULT-VALUE})")
    private int port;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            defaultValue = "5",
            description = "for each command and pipeline (default: ${DEFAULT-VALUE})")
    private double seconds;

    @Option(names = "--keys", paramLabel = "COUNT", defaultValue = "100000", description = "default: ${DEFAULT-VALUE}")
    private int keys;

    @Option(names = "--value-size", paramLabel = "BYTES", defaultValue = "100", description = "default: ${DEFAULT-VALUE}")
    private int valueBytes;

    @Option(names = "--clients", paramLabel = "COUNT", defaultValue = "50", description = "connections (default: ${DEFAULT-VALUE})")
    private int clients;

    @Option(
            names = "--pipeline",
            paramLabel = "COUNT",
            split = ",",
            defaultValue = "1,16",
            description = "requests sent at once; a list (default: ${DEFAULT-VALUE})")
    private List<Integer> pipelines = new ArrayList<>();

    @Option(names = "--commands", paramLabel = "NAME", split = ",", description = "of ${COMPLETION-CANDIDATES}; a list")
    private List<Load.Command> commands = LoadRow.ON_STRINGS;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli's
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try {
            for (int pipeline : pipelines) {
                for (Load.Command command : commands) {
                    LoadResult result = new LoadGenerator().run(new int[] {port}, load(command, pipeline));
                    out.printf(
                            Locale.ROOT,
                            "%s by %d: %,.0f ops/s, p50 %,.0f us, p99 %,.0f us, %,d keys missing%n",
                            command, pipeline, result.requestsPerSecond(), result.p50Micros(), result.p99Micros(), result.missing());
                    out.flush();
                }
            }
            return 0;
        } catch (IOException e) {
            spec.commandLine().getErr().println("ringtail: the server on port " + port + ": " + e.getMessage());
            return 1;
        }
    }

    private Load load(Load.Command command, int pipeline) {
        try {
            String prefix = command.filling() == Load.Command.SET ? Load.KEY_PREFIX : "map:";
            return new Load(command, Load.KeyOrder.RANDOM, clients, pipeline, keys, valueBytes, Long.MAX_VALUE, seconds)
                    .on(command.counts() ? "num:" : prefix);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
