package io.ringtail.bench.mixes;

import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ringtail bench load}: {@link CommandRows} on a server that runs already. Confined to the main thread. */
@Command(
        name = "load",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = {
            "Puts a load on a server of this machine that runs already, of whatever kind: SETs and then GETs of",
            "the keys key:000000000000 and on, which stay there."
        })
public final class LoadCommand implements Callable<Integer> {
    @Option(names = "--port", paramLabel = "PORT", description = "of the server")
    private int port = 6379;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "for each command and pipeline")
    private double seconds = 5;

    @Option(names = "--keys", paramLabel = "COUNT", description = "different keys")
    private int keys = 100_000;

    @Option(names = "--value-size", paramLabel = "BYTES", description = "of each value")
    private int valueBytes = 100;

    @Option(names = "--clients", paramLabel = "COUNT", description = "connections")
    private int clients = 50;

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "requests sent at once; a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(
            names = "--commands",
            paramLabel = "NAME",
            split = ",",
            description = "of SET, GET, INCR, MULTI, HSET, HGET, HGETALL, HSET_ALL; a list")
    private List<String> commands = List.of("SET", "GET");

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() {
        try {
            TrialOptions.requireWithin("--clients", clients, 1, 10_000);
            TrialOptions.requireWithin("--seconds", seconds, 0.001, Double.MAX_VALUE);
            pipelines.forEach(pipeline -> TrialOptions.requireWithin("--pipeline", pipeline, 1, 1024));
            for (int pipeline : pipelines) {
                for (String command : commands) {
                    measure(command, pipeline);
                }
            }
            return 0;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            spec.commandLine().getErr().println("ringtail: the server on port " + port + ": " + e.getMessage());
            return 1;
        }
    }

    private void measure(String command, int pipeline) throws IOException {
        Extent extent = new Extent(clients, pipeline, Long.MAX_VALUE, seconds);
        LoadResult result =
                new CommandRows(keys, valueBytes).run(command.toLowerCase(Locale.ROOT), new int[] {port}, extent);
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "%s by %d: %,.0f ops/s, p50 %,.0f us, p99 %,.0f us, %,d keys missing%n",
                command,
                pipeline,
                result.requestsPerSecond(),
                result.p50Micros(),
                result.p99Micros(),
                result.missing());
        out.flush();
    }
}
