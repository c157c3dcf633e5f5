package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static redis.clients.jedis.util.JedisClusterCRC16.getSlot;

import io.ringtail.server.clients.RespClient.Failure;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/** The map of slots follows the leaders, and clients learn of that. A fourth node has just joined three. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangingMapTest {
    private static final int JOINED = 3;
    private static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(i -> "key:" + i).toList();

    /** A connection, and what it sends in one write. */
    private record Bystander(String what, RespClient client, List<String> commands) {}

    private final List<RespClient> clients = new ArrayList<>();
    private LocalCluster cluster;
    private RedisClusterClient jedis;
    private String movedKey;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, 3, "cluster-redirect-clients", "jedis chosen");
        awaitLeadersInMap(0, 1, 2);
        jedis = Patience.jedisCluster(cluster.port(0));
        cluster.add();
        cluster.awaitShared();
        awaitLeadersInMap(0, 1, 2, JOINED);
        movedKey = keysLedBy(JOINED).getFirst();
    }

    @AfterAll
    void stop() throws IOException {
        for (RespClient client : clients) {
            client.close();
        }
        jedis.close();
        cluster.close();
    }

    @Test
    void jedisFindsTheNewNode() {
        assertThat(jedis.set(movedKey, "value")).isEqualTo("OK");
        assertThat(jedis.getClusterNodes()).hasSize(3);

        cluster.await("Jedis to know four nodes", () -> {
            assertThat(jedis.get(movedKey)).isEqualTo("value");
            return jedis.getClusterNodes().size() == 4;
        });
    }

    @Test
    void onlyALoneReadOfAChosenLibraryIsRedirected() throws IOException {
        int port = cluster.clusterClientPort(0);
        String get = "GET " + movedKey;
        String ownKey = keysLedBy(0).getFirst();
        List<Bystander> bystanders = List.of(
                new Bystander("plain port", open(cluster.port(0)), List.of(get)),
                new Bystander("default setting", open(cluster.clusterClientPort(JOINED)), List.of("GET " + ownKey)),
                new Bystander("other library", open(port, "CLIENT SETINFO LIB-NAME other"), List.of(get)),
                new Bystander("own slot", open(port), List.of("GET " + ownKey)),
                new Bystander("write", open(port), List.of("SET " + movedKey + " value")),
                new Bystander("pipeline", open(port), List.of(get, get)),
                new Bystander("two slots", open(port), List.of("MGET " + movedKey + " " + ownKey)),
                new Bystander("transaction", open(port, "MULTI"), List.of(get)),
                new Bystander("watch", open(port, "WATCH " + movedKey), List.of(get)),
                new Bystander("tracking", open(port, "CLIENT TRACKING ON"), List.of(get)),
                new Bystander("database", open(port, "SELECT 1"), List.of(get)));
        RespClient reader = open(port);
        List<String> errors = new ArrayList<>();

        await().atMost(Patience.LIMIT).until(() -> {
            for (Bystander each : bystanders) {
                assertThat(each.client().pipeline(each.commands().toArray(String[]::new)))
                        .as(each.what())
                        .noneMatch(Failure.class::isInstance);
            }
            if (reader.ask(get) instanceof Failure failure) {
                errors.add(failure.text());
            }
            return errors.size() == 2;
        });

        assertThat(errors)
                .containsOnly("MOVED " + getSlot(movedKey) + " 127.0.0.1:" + cluster.clusterClientPort(JOINED));
        long startNanos = System.nanoTime();
        long redirected = 0;
        for (int i = 0; i < 20; i++) {
            redirected += reader.ask(get) instanceof Failure ? 1 : 0;
        }
        assertThat(redirected).isLessThanOrEqualTo(2 + (System.nanoTime() - startNanos) / 1_000_000_000);
    }

    @Test
    void mapNamesTheLeadersWhileANodeIsDownOrWarmsUpAndWhenItIsBack() {
        List<String> keys = keysLedBy(JOINED);

        cluster.cutOff(JOINED);
        awaitLeadersInMap(0, 1, 2);
        assertThat(keys.stream().map(cluster::leaderOf).distinct()).hasSize(2).doesNotContain(JOINED);

        cluster.node(JOINED).leadership().warmsUp(true);
        cluster.view(JOINED).faults().healAll();
        long id = cluster.node(JOINED).selfId();
        cluster.await("the node to be up", () -> !cluster.node(0).liveness().isDown(id));
        awaitLeadersInMap(0, 1, 2);

        cluster.node(JOINED).leadership().warmsUp(false);
        cluster.mend();
        cluster.await("the node to lead again", () -> keysLedBy(JOINED).equals(keys));
        awaitLeadersInMap(0, 1, 2, JOINED);
    }

    private RespClient open(int port, String... commands) throws IOException {
        RespClient client = new RespClient(port);
        clients.add(client);
        client.ask("CLIENT SETINFO LIB-NAME Chosen(framework_v1)");
        assertThat(client.pipeline(commands)).allMatch(RespClient.OK::equals);
        return client;
    }

    private List<String> keysLedBy(int node) {
        return KEYS.stream().filter(key -> cluster.leaderOf(key) == node).toList();
    }

    private void awaitLeadersInMap(int... askedNodes) {
        await().atMost(Patience.LIMIT).untilAsserted(() -> {
            for (int node : askedNodes) {
                SlotPorts map = SlotPorts.ask(cluster.port(node));
                assertThat(KEYS).allMatch(key -> map.of(key) == cluster.clusterClientPort(cluster.leaderOf(key)));
            }
        });
    }
}
