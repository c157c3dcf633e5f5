package io.ringtail.bench.types;

import io.ringtail.bench.Median;
import io.ringtail.bench.Subcommand;
import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Info;
import io.ringtail.bench.load.ServerUnderTest;
import io.ringtail.bench.mixes.CommandRows;
import io.ringtail.protocol.client.BlockingClient;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code ringtail bench type-sizes}: what the size and the age of a collection cost. One client asks one by one, and
 * the two collections that are compared take turns. Confined to the main thread.
 */
@Command(
        name = "type-sizes",
        description = "Compares large lists, sorted sets and streams with small ones, and old queues with new ones.")
public final class TypeSizesCommand extends Subcommand {
    private static final int SMALL = 1000;
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int SPACE_WAIT_SECONDS = 600;

    /**
     * Commands of one type. {@code K} is the key, {@code N} the number of a new element, {@code R} that of a random
     * one.
     */
    private record Type(String name, String add, String take, List<String> reads) {}

    private static final List<Type> TYPES = List.of(
            new Type("list", "RPUSH K N", "LPOP K", List.of("LLEN K", "LINDEX K 0", "LINDEX K -1", "LINDEX K R")),
            new Type("zset", "ZADD K N N", "ZPOPMIN K",
                    List.of("ZCARD K", "ZRANGE K 0 0", "ZRANGE K -1 -1", "ZSCORE K R", "ZRANK K R", "ZCOUNT K 0 R")),
            new Type("stream", "XADD K N f v", "XTRIM K MAXLEN " + SMALL,
                    List.of("XLEN K", "XRANGE K - + COUNT 1", "XREVRANGE K + - COUNT 1", "XRANGE K R R")));

    @Option(names = "--large", paramLabel = "COUNT", description = "elements of the large collections")
    private int large = 10_000_000;

    @Option(names = "--passed", paramLabel = "COUNT", description = "elements that have passed through the old queues")
    private int passed = 1_000_000;

    @Option(names = "--waiting", paramLabel = "COUNT", description = "clients that wait on lists")
    private int waiting = 10_000;

    @Option(names = "--rounds", paramLabel = "COUNT", description = "commands, of which the median is told")
    private int rounds = 20_000;

    private final Random random = new Random(1);
    private final Map<String, Integer> added = new HashMap<>();

    @Override
    protected int run() throws IOException {
        if (large < 1 || passed < 1 || waiting < 0 || rounds < 1) {
            throw new IllegalArgumentException("each count must be at least 1");
        }
        List<String> options = List.of("--maxclients", Integer.toString(waiting + 100));
        int memoryLimitMegabytes = (int) (Long.parseLong(Settings.MEMORY_LIMIT.defaultText()) >> 20);
        try (ServerUnderTest server = ServerUnderTest.ringtail(-1, memoryLimitMegabytes, options);
                BlockingClient client = new BlockingClient(server.port(), TIMEOUT_MILLIS)) {
            for (Type type : TYPES) {
                measure(server, client, type);
            }
            measureWaiting(server, client);
            measureDeletion(server, client);
        }
        return 0;
    }

    private String[] command(String template, String key) {
        String[] words = template.split(" ", -1);
        int last = added.merge(key, template.contains(" N") ? 1 : 0, Integer::sum);
        int any = random.nextInt(Math.max(1, last));
        Arrays.setAll(words, i -> switch (words[i]) {
            case "K" -> key;
            case "N" -> Integer.toString(last);
            case "R" -> Integer.toString(any);
            default -> words[i];
        });
        return words;
    }

    /** Runs the commands so many times, in pipelines. Returns how many rounds that were a second. */
    private double repeat(ServerUnderTest server, String key, int count, String... templates) throws IOException {
        int first = added.merge(key, count, Integer::sum) - count + 1;
        String commands = String.join(";", templates).replace(" K", " " + key).replace(" N", " {index}");
        return CommandRows.repeat(server.port(), commands, first, count, SMALL).requestsPerSecond();
    }

    /** The time of one round trip. */
    private static long nanos(BlockingClient client, String... words) throws IOException {
        long startNanos = System.nanoTime();
        if (client.call(words) instanceof Reply.Failure error) {
            throw new IOException("a command was answered " + error.text());
        }
        return System.nanoTime() - startNanos;
    }

    private void measure(ServerUnderTest server, BlockingClient client, Type type) throws IOException {
        String name = type.name;
        for (String key : List.of("small", "new", "old")) {
            repeat(server, key + name, SMALL, type.add);
        }
        double passing = repeat(server, "old" + name, passed, type.add, type.take);
        double filling = repeat(server, "large" + name, large, type.add);
        say(name + ": " + TextTable.number(filling) + " elements/s added, " + TextTable.number(passing) + " passed");
        TextTable table = new TextTable().row("microseconds", "small or new", "large or old", "ratio");
        for (String read : type.reads) {
            row(table, read, micros(client, List.of("small" + name, "large" + name), read));
        }
        if (!name.equals("stream")) {
            row(table, type.take, micros(client, List.of("small" + name, "large" + name), type.add, type.take));
        }
        row(table, type.take + ", old", micros(client, List.of("new" + name, "old" + name), type.add, type.take));
        say(table.toString());
    }

    /** The median time of the last of the commands, for each key. */
    private double[] micros(BlockingClient client, List<String> keys, String... templates) throws IOException {
        double[][] micros = new double[keys.size()][rounds];
        for (int turn = 0; turn < keys.size() * rounds; turn++) {
            int key = turn % keys.size();
            for (String template : templates) {
                micros[key][turn / keys.size()] = nanos(client, command(template, keys.get(key))) / 1e3;
            }
        }
        return Stream.of(micros).mapToDouble(Median::of).toArray();
    }

    private static void row(TextTable table, String name, double... micros) {
        table.row(name, micros[0], micros[1],
                micros[1] / micros[0]);
    }

    private void measureWaiting(ServerUnderTest server, BlockingClient client) throws IOException {
        double without = micros(client, List.of("newlist"), "LPOP K", "RPUSH K N")[0];
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < waiting; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), server.port()));
                sockets.getLast().getOutputStream().write(
                        ("BLPOP w" + i + " 0\r\n").getBytes(StandardCharsets.US_ASCII));
            }
            TextTable table = new TextTable().row("microseconds", "nobody waits", "many wait", "ratio");
            row(table, "RPUSH K N", without, micros(client, List.of("newlist"), "LPOP K", "RPUSH K N")[0]);
            say(table.toString() + (long) Info.of(server).number("blocked_clients") + " clients wait\n");
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void measureDeletion(ServerUnderTest server, BlockingClient client) throws IOException {
        long before = (long) Info.of(server).number("table_bytes");
        for (Type type : TYPES) {
            long ignored = nanos(client, "DEL", "small" + type.name);
            say("DEL of the large " + type.name + ": " + nanos(client, "DEL", "large" + type.name) / 1000
                    + " microseconds");
        }
        int seconds = 0;
        long now = before;
        for (; now > before / 10 && seconds < SPACE_WAIT_SECONDS; seconds++) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            now = (long) Info.of(server).number("table_bytes");
        }
        say("tables: " + before / 1_000_000 + " MB before, " + now / 1_000_000 + " MB after " + seconds + " s");
    }
}
