package io.ringtail.bench.scripts;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.mixes.PresetMixes;
import io.ringtail.server.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ringtail bench scripts}. Ringtail and Redis take turns on one core. Confined to the main thread. */
@Command(
        name = "scripts",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures scripts and PUBLISH, beside Redis where there is a redis-server on the path.")
public final class ScriptsCommand implements Callable<Integer> {
    private static final int CLIENTS = 50;
    private static final int SUBSCRIBERS = 100;
    private static final int MEMORY_MEGABYTES = 2048;
    private static final String PAYLOAD = "m".repeat(64);
    
    enum Part {
        limiter,
        publish,
        slow
    }

    /** How many clients publish, and how many commands each sends at once. */
    private record Row(String title, int clients, int pipeline) {}

    private static final List<Row> ROWS = List.of(
            new Row("PUBLISH, 50 clients, pipelines of 16", CLIENTS, 16),
            new Row("PUBLISH, 50 clients, one by one", CLIENTS, 1),
            new Row("PUBLISH, 1 client, pipelines of 16", 1, 16),
            new Row("PUBLISH, 1 client, one by one", 1, 1));

    @Option(names = "--only", paramLabel = "PART", split = ",", description = "a list")
    private List<Part> parts = List.of(Part.values());

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of each row, of which the median is told")
    private int rounds = 5;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "of a round")
    private double seconds = 1;

    @Option(names = "--warmup-seconds", paramLabel = "SECONDS", description = "before each row")
    private double warmupSeconds = 10;

    @Option(names = "--keys", paramLabel = "COUNT", description = "that the slow scripts walk over")
    private int keys = 10_000_000;

    @Option(names = "--unpinned", description = "leaves it to the system which cores servers and driver run on")
    private boolean isUnpinned;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final List<ServerUnderTest> servers = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (rounds < 1 || !(seconds > 0)) {
            throw new ParameterException(spec.commandLine(), "rounds and seconds must be more than 0");
        }
        int core = isUnpinned || !CpuAffinity.obstacle().isEmpty() ? -1 : 0;
        int status = parts.contains(Part.limiter) ? measureLimiter(core) : 0;
        if (status != 0 || parts.stream().allMatch(Part.limiter::equals)) {
            return status;
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(core < 0 ? "servers and driver on any core" : "servers on core 0, driver on core 1");
        try {
            servers.add(ServerUnderTest.ringtail(Main.class.getName(), core, MEMORY_MEGABYTES, List.of()));
            if (CpuAffinity.onPath("redis-server")) {
                servers.add(ServerUnderTest.redis(core, List.of()));
            }
            if (core >= 0) {
                CpuAffinity.pinThisProcess(1);
            }
            TextTable table = new TextTable().row("commands/s", "Ringtail", "Redis", "ratio");
            List<Row> rows = parts.contains(Part.publish) ? ROWS : List.of();
            for (Row row : rows) {
                compare(row, table);
            }
            out.print(rows.isEmpty() ? "" : table);
            out.print(parts.contains(Part.slow)
                    ? new LongScripts(servers.getFirst(), rounds * seconds).measure(keys)
                    : "");
            out.flush();
            return 0;
        } finally {
            for (ServerUnderTest server : servers) {
                server.close();
            }
        }
    }

    private int measureLimiter(int core) throws IOException {
        List<String> options = List.of(
                PresetMixes.peers(true),
                "--repeats=" + rounds,
                "--seconds=" + Math.max(seconds, 0.01),
                "--warmup-seconds=" + warmupSeconds,
                "--memory-limit=" + MEMORY_MEGABYTES,
                "--server-core=" + core,
                "--driver-core=" + (core < 0 ? -1 : 1));
        return PresetMixes.measure(spec, "limiter", options);
    }

    private void compare(Row row, TextTable table) throws IOException {
        double[][] rates = new double[2][rounds];
        Arrays.fill(rates[1], Double.NaN);
        double ignored = rate(servers.getFirst(), row, warmupSeconds);
        for (int round = 0; round < rounds; round++) {
            for (int server = 0; server < servers.size(); server++) {
                rates[server][round] = rate(servers.get(server), row, seconds);
            }
        }
        table.row(
                row.title,
                TextTable.number(Median.of(rates[0])),
                TextTable.number(Median.of(rates[1])),
                TextTable.number(Median.ofRatios(rates[0], rates[1])));
    }

    /** The other server is stopped meanwhile, so that its background work does not count against this one. */
    private double rate(ServerUnderTest server, Row row, double duration) throws IOException {
        List<ServerUnderTest> others = servers.stream().filter(other -> other != server).toList();
        for (ServerUnderTest other : others) {
            other.pause();
        }
        try (Traffic traffic = new Traffic(server.port())) {
            for (int i = 0; i < row.clients; i++) {
                traffic.addSender();
            }
            for (int i = 0; i < SUBSCRIBERS; i++) {
                traffic.addSubscriber("news");
            }
            long heardBytes = (long) SUBSCRIBERS * Traffic.encode("message", "news", PAYLOAD).length;
            long startNanos = System.nanoTime();
            long count = traffic.run(Traffic.encode("PUBLISH", "news", PAYLOAD), row.pipeline, heardBytes, duration);
            return count * 1e9 / (System.nanoTime() - startNanos);
        } finally {
            for (ServerUnderTest other : others) {
                other.resume();
            }
        }
    }
}
