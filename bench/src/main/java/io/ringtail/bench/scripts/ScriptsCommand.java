package io.ringtail.bench.scripts;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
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
    private static final int LIMITED_KEYS = 100_000;
    private static final int MEMORY_MEGABYTES = 2048;
    private static final String PAYLOAD = "m".repeat(64);
    private static final String LIMITER =
            """
            local used = tonumber(redis.call('GET', KEYS[1]) or '0')
            if used >= tonumber(ARGV[1]) then return 0 end
            used = redis.call('INCR', KEYS[1])
            redis.call('PEXPIRE', KEYS[1], ARGV[2])
            return used""";

    enum Part {
        limiter,
        publish,
        slow
    }

    private record Row(String title, List<byte[]> commands, int clients, int pipeline, int subscribers) {}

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
            List<Row> rows = rows();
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

    private List<Row> rows() throws IOException {
        List<Row> rows = new ArrayList<>();
        if (parts.contains(Part.limiter)) {
            String digest = load();
            List<byte[]> commands = IntStream.range(0, LIMITED_KEYS)
                    .mapToObj(key -> Traffic.encode("EVALSHA", digest, "1", "limit:" + key, "1000000", "60000"))
                    .toList();
            rows.add(new Row("rate limiter, pipelines of 16", commands, CLIENTS, 16, 0));
            rows.add(new Row("rate limiter, one by one", commands, CLIENTS, 1, 0));
        }
        if (parts.contains(Part.publish)) {
            List<byte[]> commands = List.of(Traffic.encode("PUBLISH", "news", PAYLOAD));
            rows.add(new Row("PUBLISH, 50 clients, pipelines of 16", commands, CLIENTS, 16, SUBSCRIBERS));
            rows.add(new Row("PUBLISH, 50 clients, one by one", commands, CLIENTS, 1, SUBSCRIBERS));
            rows.add(new Row("PUBLISH, 1 client, pipelines of 16", commands, 1, 16, SUBSCRIBERS));
            rows.add(new Row("PUBLISH, 1 client, one by one", commands, 1, 1, SUBSCRIBERS));
        }
        return rows;
    }

    private String load() throws IOException {
        String digest = "";
        for (ServerUnderTest server : servers) {
            if (!(server.request("SCRIPT", "LOAD", LIMITER) instanceof Reply.Bulk bulk)) {
                throw new IOException(server.name() + " does not load the script");
            }
            digest = bulk.text();
        }
        return digest;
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
            for (int i = 0; i < row.subscribers; i++) {
                traffic.addSubscriber("news");
            }
            long heardBytes = (long) row.subscribers * Traffic.encode("message", "news", PAYLOAD).length;
            long startNanos = System.nanoTime();
            long count = traffic.run(row.commands, row.pipeline, heardBytes, duration);
            return count * 1e9 / (System.nanoTime() - startNanos);
        } finally {
            for (ServerUnderTest other : others) {
                other.resume();
            }
        }
    }
}
