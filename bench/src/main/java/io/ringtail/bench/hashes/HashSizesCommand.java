package io.ringtail.bench.hashes;

import io.ringtail.bench.CpuAffinity;
import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.hashes.ServerHashes.Group;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.server.cli.Main;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ringtail bench hash-sizes}: the bytes of many small hashes on disk, commands on hashes of several sizes, and
 * {@code HLEN} of a small and a very large hash. Ringtail and Redis take turns. Confined to the main thread.
 */
@Command(
        name = "hash-sizes",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measures what the size of a hash costs, beside Redis where there is a redis-server on the path.")
public final class HashSizesCommand implements Callable<Integer> {
    private static final int ANY_CORE = -1;
    private static final int SMALL_FIELDS = 10;
    private static final int HASHES_OF_EACH_SIZE = 1000;

    /** {@code HGETALL} takes long, so it gets this part of the rounds. */
    private static final int LISTING_DIVISOR = 50;

    @Option(names = "--keys", paramLabel = "COUNT", description = "hashes of ten fields that are written to disk")
    private int keys = 1_000_000;

    @Option(names = "--large", paramLabel = "COUNT", description = "fields of the large hash")
    private int largeFields = 10_000_000;

    @Option(names = "--fields", paramLabel = "COUNT", split = ",", description = "of the other hashes; a list")
    private List<Integer> sizes = List.of(10, 40, 80, 160);

    @Option(names = "--rounds", paramLabel = "COUNT", description = "pipelines, of which the median is told")
    private int rounds = 500;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final List<ServerHashes> clients = new ArrayList<>();
    private final TextTable table = new TextTable().row("", "Ringtail", "Redis", "ratio");

    @Override
    public Integer call() throws IOException {
        if (keys < 1 || largeFields < 1 || rounds < 1 || sizes.stream().anyMatch(size -> size < 1)) {
            throw new ParameterException(spec.commandLine(), "each count must be at least 1");
        }
        int limit = (int) (Long.parseLong(Settings.MEMORY_LIMIT.defaultText()) >> 20);
        List<ServerUnderTest> servers = new ArrayList<>();
        try {
            servers.add(ServerUnderTest.ringtail(Main.class.getName(), ANY_CORE, limit, List.of()));
            if (CpuAffinity.onPath("redis-server")) {
                servers.add(ServerUnderTest.redis(ANY_CORE, List.of()));
            }
            for (ServerUnderTest server : servers) {
                clients.add(new ServerHashes(server));
            }
            measure();
            spec.commandLine().getOut().print(table);
            spec.commandLine().getOut().flush();
            return 0;
        } finally {
            for (ServerHashes client : clients) {
                client.close();
            }
            for (ServerUnderTest server : servers) {
                server.close();
            }
        }
    }

    private void measure() throws IOException {
        fill(List.of(new Group("key:", keys, SMALL_FIELDS)));
        for (ServerHashes client : clients) {
            client.save();
        }
        tellMegabytes("MB of tables, or of the RDB", "table_bytes");
        tellMegabytes("the same with Ringtail's log", "disk_used_bytes");

        List<Group> groups = sizes.stream().map(size -> new Group(size + ":", HASHES_OF_EACH_SIZE, size)).toList();
        fill(groups);
        tellMicros("HSET", groups, rounds);
        tellMicros("HGET", groups, rounds);
        tellMicros("HGETALL", groups, Math.ceilDiv(rounds, LISTING_DIVISOR));

        List<Group> counted = List.of(new Group("large:", 1, largeFields), new Group("small:", 1, SMALL_FIELDS));
        fill(counted);
        tellMicros("HLEN", counted.reversed(), rounds);
    }

    private void fill(List<Group> groups) throws IOException {
        for (ServerHashes client : clients) {
            for (Group group : groups) {
                client.fill(group);
            }
        }
    }

    private void tellMegabytes(String what, String infoField) throws IOException {
        double[] megabytes = new double[clients.size()];
        for (int client = 0; client < megabytes.length; client++) {
            megabytes[client] = clients.get(client).megabytes(infoField);
        }
        tell(what, megabytes);
    }

    /** Groups and servers take turns, so that what else the machine does meets all of them. */
    private void tellMicros(String command, List<Group> groups, int count) throws IOException {
        double[][][] micros = new double[groups.size()][clients.size()][count];
        // The rounds below 0 are for the server's compiler.
        for (int round = -2 * count; round < count; round++) {
            for (int group = 0; group < groups.size(); group++) {
                for (int client = 0; client < clients.size(); client++) {
                    micros[group][client][Math.max(round, 0)] = clients.get(client).micros(command, groups.get(group));
                }
            }
        }
        for (int group = 0; group < groups.size(); group++) {
            tell(
                    String.format(Locale.ROOT, "%s, %,d fields, us", command, groups.get(group).fields()),
                    Arrays.stream(micros[group]).mapToDouble(Median::of).toArray());
        }
    }

    private void tell(String what, double[] figures) {
        boolean isAlone = figures.length == 1;
        table.row(
                what,
                TextTable.number(figures[0]),
                isAlone ? "" : TextTable.number(figures[1]),
                isAlone ? "" : TextTable.number(figures[0] / figures[1]));
    }
}
