package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random commands, those that came after Redis 7.4 among them, are answered as a {@link NewerServer} answers them. The
 * first half of a run speaks RESP2, and the second RESP3. More of it: {@code -Dringtail.differential.commands=100000},
 * with {@code -Dringtail.seed=…} for other commands.
 */
class NewerDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("ringtail.differential.commands", 3000);
    private static final int BATCH = 100;
    private static final List<String> NEWER_TEMPLATES = List.of("newer-commands.txt", "newer-stream-commands.txt");

    /** Times, and the shape of the reference's memory. */
    private static final Pattern OWN_NUMBERS = Pattern.compile(
            "(\"(?:idle|inactive|radix-tree-\\w+)\"|-\\d+\" \"(?!entries-)[\\w-]+\") :\\d+|:1\\d{12}(?!\\d)");

    private static final Pattern ID_BY_CLOCK = Pattern.compile("\\d{13}-\\d+");
    private static final Pattern COORDINATE = Pattern.compile("\\d+\\.\\d{9,}");

    @TempDir
    static Path clusterDirectory;

    private static final Map<Integer, LocalCluster> CLUSTERS = new TreeMap<>();

    private final long seed = Long.getLong("ringtail.seed", 1);
    private final Random random = new Random(seed);
    private final Map<String, String> differences = new TreeMap<>();

    @TempDir
    Path directory;

    @AfterAll
    static void stopClusters() throws IOException {
        for (LocalCluster cluster : CLUSTERS.values()) {
            cluster.close();
        }
        CLUSTERS.clear();
    }

    @ParameterizedTest
    @CsvSource({"REDIS_8_8, 1", "REDIS_8_8, 3", "VALKEY_9_1, 1", "VALKEY_9_1, 3"})
    void commandsAreAnsweredAlike(NewerServer server, int nodeCount) throws IOException, InterruptedException {
        try (RealRedis reference = server.start(directory);
                RespSocket first = new RespSocket(cluster(nodeCount).port(0));
                RespSocket last = new RespSocket(cluster(nodeCount).port(nodeCount - 1))) {
            RandomCommands commands = new RandomCommands(random, templates(server));
            first.ask("FLUSHALL");
            // Where a trim with ACKED ends depends on the reference's batches, and Ringtail's have no bound in bytes.
            reference.ask(List.of("CONFIG", "SET", "stream-node-max-bytes", "0"));
            for (String protocol : List.of("2", "3")) {
                reference.ask(List.of("HELLO", protocol));
                first.ask("HELLO " + protocol);
                last.ask("HELLO " + protocol);
                for (int done = 0; done < COMMANDS / 2 && differences.size() < 10; done += BATCH) {
                    List<List<String>> requests = Stream.generate(commands::next)
                            .filter(NewerDifferentialTest::hasNoEmptyValue)
                            .limit(BATCH)
                            .toList();
                    compare(server, reference, random.nextBoolean() ? first : last, requests);
                }
            }
        }
        assertThat(String.join("\n", differences.values()))
                .as("differences with seed " + seed)
                .isEmpty();
    }

    /** Both references refuse to sort an empty string as a number. Ringtail takes it for 0, as Redis 7 does. */
    private static boolean hasNoEmptyValue(List<String> request) {
        return !request.contains("");
    }

    private static LocalCluster cluster(int nodeCount) throws IOException {
        if (!CLUSTERS.containsKey(nodeCount)) {
            Path directory = clusterDirectory.resolve("of-" + nodeCount);
            CLUSTERS.put(
                    nodeCount, LocalCluster.start(directory, nodeCount, "partitions", "16", "redis-version", "8.8.0"));
        }
        return CLUSTERS.get(nodeCount);
    }

    /** The older templates that hold for any version, and the newer ones that have the server's letter. */
    private static List<String> templates(NewerServer server) throws IOException {
        List<String> lines = new ArrayList<>(RandomCommands.lines("random-commands.txt"));
        lines.removeIf(line -> line.startsWith("!"));
        for (String resource : NEWER_TEMPLATES) {
            for (String line : RandomCommands.lines(resource)) {
                String[] parts = line.split(" ", 2);
                if (parts[0].indexOf(server.letter()) >= 0) {
                    lines.add(parts[1]);
                }
            }
        }
        return lines;
    }

    private void compare(NewerServer server, RealRedis reference, RespSocket here, List<List<String>> requests)
            throws IOException {
        List<String> theirs = reference.askAll(requests);
        List<String> ours = here.askAll(requests);
        for (int i = 0; i < requests.size(); i++) {
            List<String> request = requests.get(i);
            String expected = comparable(server, request, theirs.get(i));
            String actual = comparable(server, request, ours.get(i));
            if (!actual.equals(expected)) {
                int from = Math.max(0, Arrays.mismatch(expected.toCharArray(), actual.toCharArray()) - 80);
                differences.put(
                        request.getFirst(),
                        "%.200s%n  there %.160s%n  here  %.160s"
                                .formatted(request, expected.substring(from), actual.substring(from)));
                // The next batch begins with equal data.
                reference.ask(List.of("FLUSHALL"));
                here.ask("FLUSHALL");
                return;
            }
        }
    }

    private static String comparable(NewerServer server, List<String> request, String reply) {
        if (server == NewerServer.VALKEY_9_1 && reply.startsWith("-ERR")) {
            // Where the texts of the two references differ, Ringtail has those of Redis.
            return "-ERR";
        }
        boolean hasNegativeOffset = Collections.indexOfSubList(request, List.of("LIMIT", "-1")) >= 0;
        if (server == NewerServer.VALKEY_9_1 && request.getFirst().startsWith("Z") && hasNegativeOffset) {
            // Redis answers no members then, and Valkey may answer some.
            return "";
        }
        if (request.getFirst().startsWith("SORT")
                && request.contains("BY")
                && request.get(1).startsWith("set")) {
            // The order of a set is each server's own.
            return "";
        }
        if (request.getFirst().startsWith("GEO")) {
            // Redis 8 writes the fewest digits that name a coordinate; earlier versions and Valkey write 17 decimals.
            return COORDINATE.matcher(reply).replaceAll(found -> "" + Double.parseDouble(found.group()));
        }
        if (request.stream().anyMatch(word -> word.startsWith("once"))) {
            reply = ID_BY_CLOCK.matcher(reply).replaceAll("id");
        }
        // Whether the sign of a zero is kept depends on the size of a sorted set.
        return OWN_NUMBERS.matcher(reply).replaceAll("$1").replaceAll("([\",])-0(?![.\\d])", "$10");
    }
}
