package io.ringtail.bench.mixes;

import io.ringtail.bench.Subcommand;
import io.ringtail.bench.load.LoadGenerator.Extent;
import io.ringtail.bench.load.LoadResult;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ringtail bench load}: {@link CommandRows} on a server that runs already. Confined to the main thread. */
@Command(
        name = "load",
        description = {
            "Puts a load on a server of this machine that runs already, of whatever kind: SETs and then GETs of",
            "the keys key:000000000000 and on, which stay there."
        })
public final class LoadCommand extends Subcommand {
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

    @Override
    protected int run() throws IOException {
        requireWithin("--clients", clients, 1, 10_000);
        requireWithin("--seconds", seconds, 0.001, Double.MAX_VALUE);
        pipelines.forEach(pipeline -> requireWithin("--pipeline", pipeline, 1, 1024));
        try {
            for (int pipeline : pipelines) {
                for (String command : commands) {
                    measure(command, pipeline);
                }
            }
            return 0;
        } catch (IOException e) {
            throw new IOException("the server on port " + port + ": " + e.getMessage(), e);
        }
    }

    private void measure(String command, int pipeline) throws IOException {
        Extent extent = new Extent(clients, pipeline, Long.MAX_VALUE, seconds);
        LoadResult result =
                new CommandRows(keys, valueBytes).run(command.toLowerCase(Locale.ROOT), new int[] {port}, extent);
        say(
                "%s by %d: %,.0f ops/s, p50 %,.0f us, p99 %,.0f us, %,d keys missing",
                command,
                pipeline,
                result.requestsPerSecond(),
                result.p50Micros(),
                result.p99Micros(),
                result.missing());
    }
}
