package io.ringtail.bench.types;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.RedisBenchmark;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.server.cli.Main;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ringtail bench types}: Ringtail and Redis take turns at each row. Confined to the main thread. */
@Command(
        name = "types",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Runs the default list of redis-benchmark against Ringtail and a redis-server on the path.")
public final class TypesCommand implements Callable<Integer> {
    private static final int SERVER_CORE = 0;
    private static final int CLIENT_CORE = 1;

    @Option(names = "--tests", paramLabel = "NAME", split = ",", description = "as redis-benchmark names them; a list")
    private List<String> tests = List.of("ping_inline", "ping_mbulk", "set", "get", "incr", "lpush", "rpush", "lpop",
            "rpop", "sadd", "hset", "spop", "zadd", "zpopmin", "lrange_100", "lrange_300", "lrange_500", "lrange_600",
            "mset");

    @Option(names = "--pipeline", paramLabel = "COUNT", split = ",", description = "requests sent together; a list")
    private List<Integer> pipelines = List.of(1, 16);

    @Option(names = "--requests", paramLabel = "COUNT", description = "of a row; ten times as many in pipelines")
    private int requests = 5_000;

    @Option(names = "--random", paramLabel = "COUNT", description = "different keys and members; 0 for one")
    private int random;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "of which the median is told")
    private int rounds = 11;

    @Option(names = "--warmup-rounds", paramLabel = "COUNT", description = "for Ringtail, before the others")
    private int warmupRounds = 8;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final boolean pins = CpuAffinity.available();
    private final RedisBenchmark client = new RedisBenchmark(pins ? CLIENT_CORE : -1);

    static int memoryLimitMegabytes() {
        return (int) (Long.parseLong(Settings.MEMORY_LIMIT.defaultText()) >> 20);
    }

    @Override
    public Integer call() throws IOException {
        if (requests < 1000 || rounds < 1 || pipelines.stream().anyMatch(pipeline -> pipeline < 1)) {
            throw new ParameterException(spec.commandLine(), "at least 1,000 requests, one round and pipelines of one");
        }
        if (!CpuAffinity.onPath("redis-server") || !CpuAffinity.onPath("redis-benchmark")) {
            throw new ParameterException(spec.commandLine(), "redis-server and redis-benchmark have to be on the path");
        }
        int core = pins ? SERVER_CORE : -1;
        try (ServerUnderTest ours =
                ServerUnderTest.ringtail(Main.class.getName(), core, memoryLimitMegabytes(), List.of());
                ServerUnderTest redis = ServerUnderTest.redis(core, List.of())) {
            for (int i = 0; i < warmupRounds * tests.size(); i++) {
                double ignored = rate(ours, tests.get(i % tests.size()),
                        pipelines.get(i / tests.size() % pipelines.size()));
            }
            for (int pipeline : pipelines) {
                spec.commandLine().getOut().println(compare(List.of(ours, redis), pipeline));
            }
        }
        return 0;
    }

    private TextTable compare(List<ServerUnderTest> servers, int pipeline) throws IOException {
        double[][][] rates = new double[tests.size()][2][rounds];
        double[][] cpuSeconds = new double[tests.size()][2];
        for (int turn = 0; turn < 2 * tests.size() * rounds; turn++) {
            int test = turn / 2 % tests.size();
            // Each server is first in every other round.
            int side = (turn + turn / 2 / tests.size()) % 2;
            ServerUnderTest server = servers.get(side);
            ServerUnderTest other = servers.get(1 - side);
            // What a server does in the background counts for that server.
            other.pause();
            double before = server.cpuSeconds();
            rates[test][side][turn / 2 / tests.size()] = rate(server, tests.get(test), pipeline);
            cpuSeconds[test][side] += server.cpuSeconds() - before;
            other.resume();
        }
        TextTable table =
                new TextTable().row("requests/s by " + pipeline, "Ringtail", "Redis", "ratio", "+-", "per CPU second");
        for (int test = 0; test < tests.size(); test++) {
            table.row(tests.get(test),
                    TextTable.number(Median.of(rates[test][0])),
                    TextTable.number(Median.of(rates[test][1])),
                    ratio(Median.ofRatios(rates[test][0], rates[test][1])),
                    ratio(Median.marginOfRatios(rates[test][0], rates[test][1])),
                    ratio(cpuSeconds[test][1] / cpuSeconds[test][0]));
        }
        return table;
    }

    static String ratio(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    private double rate(ServerUnderTest server, String test, int pipeline) throws IOException {
        // Long replies take long in redis-benchmark itself.
        long count =
                test.startsWith("lrange") ? Math.max(1000, requests / 2) : pipeline > 1 ? 10L * requests : requests;
        List<String> options = new ArrayList<>(List.of("-t", test, "-P", "" + pipeline, "-n", "" + count));
        if (random > 0) {
            options.addAll(List.of("-r", "" + random));
        }
        List<String> lines =
                client.output(server.port(), options).lines().filter(line -> line.startsWith("\"")).toList();
        if (lines.size() < 2) {
            throw new ParameterException(spec.commandLine(), "redis-benchmark has no test " + test);
        }
        return Double.parseDouble(lines.getLast().split("\",\"", -1)[1]);
    }
}
