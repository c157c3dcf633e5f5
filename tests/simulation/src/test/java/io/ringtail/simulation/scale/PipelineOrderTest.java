package io.ringtail.simulation.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pipelines get from a cluster the replies that a single node gives. Each client has keys of its own, in slots that all
 * share. So reads are doubted and repeated, and jobs meet at their locks.
 */
final class PipelineOrderTest {
    private static final int CLIENTS = 5;
    private static final int ROUNDS = 25;
    private static final int DEPTH = 24;
    private static final int KEYS = 24;
    private static final long STEP_NANOS = 1_000_000;

    /** A and B stand for keys, and N for a number. */
    private static final List<String> COMMANDS = List.of(
            "SET A N",
            "SET A N",
            "GET A",
            "GET A",
            "GET A",
            "STRLEN A",
            "INCRBY A N",
            "APPEND A 1",
            "GETDEL A",
            "DEL A",
            "DEL A B",
            "MGET A B",
            "MSET A N B N",
            "MSETNX A N B N",
            "COPY A B REPLACE",
            "RENAME A B",
            "RPUSH A N",
            "LMOVE A B LEFT RIGHT",
            "RPUSH A N N",
            "BLPOP A 0.002",
            "BRPOP A B 0.002",
            "BLMOVE A B LEFT RIGHT 0.002",
            "SORT A STORE B",
            "BITOP OR A B",
            "LCS A B",
            "LRANGE A 0 -1");

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void noCommandOvertakesAnEarlierOneOnItsKeys(int nodes) {
        long seed = Long.getLong("ringtail.seed", nodes);
        System.out.println("PipelineOrderTest: -Dringtail.seed=" + seed);

        assertThat(replies(nodes, seed)).containsExactlyElementsOf(replies(1, seed));
    }

    /** The node that runs a command counts it. In its leader's group a {@code SET} would not outlive that leader. */
    @Test
    void aPlainWriteBehindOneOfAnEarlierTurnStaysAtItsNode() {
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(3);
            Entrance entrance = cluster.node(1).entrance(1);
            for (int i = 0; i < 40; i++) {
                List<List<String>> set = List.of(List.of("SET", "key" + i / 4, "value"));
                entrance.loop().execute(() -> entrance.pipeline(ConsistencyLevel.QUORUM, set, _ -> {}));
                cluster.world().runUntil(cluster.world().nowNanos() + STEP_NANOS / 10);
            }
            cluster.rest();

            assertThat(text(cluster.ask(1, "INFO", "commandstats"))).contains("cmdstat_set:calls=40,");
        }
    }

    private static List<String> replies(int nodes, long seed) {
        Random random = new Random(seed);
        List<String> all = new ArrayList<>();
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(nodes);
            for (int round = 0; round < ROUNDS; round++) {
                List<List<String>> ofClients = IntStream.range(0, CLIENTS)
                        .mapToObj(client -> send(cluster.node(client % nodes).entrance(1 + client), client, random))
                        .toList();
                for (int step = 0; ofClients.stream().anyMatch(replies -> replies.size() < DEPTH); step++) {
                    assertThat(step).as("milliseconds of a pipeline").isLessThan(5000);
                    cluster.world().runUntil(cluster.world().nowNanos() + STEP_NANOS);
                }
                ofClients.forEach(all::addAll);
                // Reads of a slot that has just been written would go to its leader.
                cluster.world().runUntil(cluster.world().nowNanos() + 10 * STEP_NANOS);
            }
        }
        return all;
    }

    /** Returns the list to which the replies will be added. */
    private static List<String> send(Entrance entrance, int client, Random random) {
        List<List<String>> requests = new ArrayList<>();
        for (int key = random.nextInt(KEYS);
                requests.size() < DEPTH;
                key = random.nextBoolean() ? key : random.nextInt(KEYS)) {
            Map<String, String> words = Map.of(
                    "A",
                    "{" + key + "}" + client,
                    "B",
                    "{" + random.nextInt(KEYS) + "}" + client,
                    "N",
                    "" + random.nextInt(1000));
            requests.add(Stream.of(COMMANDS.get(random.nextInt(COMMANDS.size())).split(" ", -1))
                    .map(word -> words.getOrDefault(word, word))
                    .toList());
        }
        List<String> replies = new ArrayList<>();
        entrance.loop()
                .execute(() -> entrance.pipeline(
                        ConsistencyLevel.QUORUM,
                        requests,
                        reply -> replies.add(requests.get(replies.size()) + ": " + text(reply))));
        return replies;
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> bulk.text();
            case Reply.Failure failure -> failure.text();
            case Reply.Array array ->
                array.elements().stream().map(PipelineOrderTest::text).toList().toString();
            default -> reply.toString();
        };
    }
}
