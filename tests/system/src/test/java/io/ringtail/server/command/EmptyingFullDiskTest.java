package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.SmallDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another program fills the disks of a node, of one member, or of all. Clients delete, and the room comes back. */
final class EmptyingFullDiskTest {
    private static final String[] SETTINGS = {
        "write-timeout", "30000", "read-timeout", "30000", "peer-timeout", "30000", "keyspace", "sloppy: quorum sloppy"
    };
    private static final int KEYS = 200;
    private static final String REFUSED = "-(MISCONF|NOREPLICAS).*";

    private final Clients clients = new Clients();
    private final List<SmallDisk> disks = new ArrayList<>();
    private final Random random = new Random(1);
    private LocalCluster cluster;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        clients.close();
        if (cluster != null) {
            cluster.close();
        }
        for (SmallDisk disk : disks) {
            disk.close();
        }
    }

    private RespSocket start(int nodes, int onSmallDisks) throws Exception {
        for (int i = 0; i < onSmallDisks; i++) {
            disks.add(new SmallDisk(directory.resolve("node" + i), "size=64m"));
        }
        cluster = LocalCluster.start(directory, nodes, SETTINGS);
        RespSocket client = clients.open(cluster.port(nodes - 1), "RT.CONSISTENCY WRITE ALL");
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.ask("SET big" + i + " " + noise())).isEqualTo("OK");
        }
        for (String command : List.of(
                "HSET hash a 1 b 2 c 3",
                "SADD set a b c",
                "ZADD zset 1 a 2 b 3 c",
                "RPUSH list a b c d",
                "HSET sloppy:hash a 1 b 2",
                "RPUSH sloppy:list a b",
                "MSET sloppy:a 1 x 1 y 1",
                "XADD stream 1 a b",
                "MSET a 1 b 2 c 3 d 4 e 5 f 6")) {
            assertThat(client.ask(command)).doesNotStartWith("-");
        }
        return clients.open(cluster.port(nodes - 1));
    }

    private String noise() {
        byte[] bytes = new byte[30_000];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Writes go past the store's refusal, as those do that are under way when the disk becomes full. */
    private void fillDisks() throws IOException {
        // The first round frees the large segments of the log.
        for (int round = 0; round < 2; round++) {
            byte[] value = new byte[300 << 10];
            random.nextBytes(value);
            for (int i = 0; i < disks.size(); i++) {
                Store store = cluster.store(i);
                store.flush();
                disks.get(i).fill();
                put(store, "late" + round, value);
                store.flush();
                disks.get(i).fill();
            }
        }
    }

    private static void put(Store store, String key, byte[] value) {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            session.merge(
                    new Key().set(0, key.getBytes(StandardCharsets.UTF_8)),
                    new Record().setValue(1, 1, 0, value, 0, value.length));
        } finally {
            store.writeLock().unlock();
        }
    }

    private static void assertOnlyRemovalsAreTaken(RespSocket client) throws IOException {
        assertThat(client.ask("SET new 1")).matches(REFUSED);
        assertThat(client.ask("HSET hash d 4")).matches(REFUSED);
        assertThat(client.ask("SET sloppy:new 1")).startsWith("-");
        for (String command : List.of(
                "DEL a",
                "UNLINK b",
                "EXPIRE c 100",
                "HDEL hash a",
                "SREM set a",
                "HDEL sloppy:hash a",
                "DEL sloppy:a",
                "ZREM zset a",
                "XTRIM stream MAXLEN 0")) {
            assertThat(client.ask(command)).as(command).isEqualTo(":1");
        }
        for (String command : List.of(
                "GETDEL d",
                "LPOP list",
                "BLPOP list 1",
                "RPOP sloppy:list",
                "DEL x y",
                "LTRIM list 0 1",
                "HEXPIRE hash 100 FIELDS 1 b")) {
            assertThat(client.ask(command)).as(command).doesNotStartWith("-");
        }
        assertThat(transaction(client, "DEL e", "SPOP set")).doesNotStartWith("-");
        assertThat(transaction(client, "DEL f", "SET new 1")).startsWith("-");
        assertThat(eval(client, "redis.call('set', 'new', 1) return redis.call('del', 'f')"))
                .matches(REFUSED);
        assertThat(eval(client, "return redis.call('del', 'f')")).isEqualTo(":1");
        assertThat(eval(client, "redis.call('del', 'c') return redis.call('incr', 'count')"))
                .isEqualTo(":1");
        assertThat(client.ask("EXISTS new a b c d e f")).isEqualTo(":0");
    }

    private static String transaction(RespSocket client, String first, String second) throws IOException {
        client.ask("MULTI");
        client.ask(first);
        client.ask(second);
        return client.ask("EXEC");
    }

    private static String eval(RespSocket client, String script) throws IOException {
        return client.askAll(List.of(List.of("EVAL", script, "0"))).getFirst();
    }

    private static void deleteMostKeys(RespSocket client) throws IOException {
        assertThat(client.askAll(IntStream.range(20, KEYS)
                        .mapToObj(i -> List.of("DEL", "big" + i))
                        .toList()))
                .containsOnly(":1");
    }

    private void awaitRoom(RespSocket client) throws IOException {
        for (int i = 0; i < disks.size(); i++) {
            int node = i;
            cluster.await(
                    "room at node " + node,
                    () -> cluster.store(node).refusal() == null
                            && cluster.store(node).statistics().tableBytes() < 4 << 20);
        }
        assertThat(client.ask("SET new 1")).isEqualTo("OK");
    }

    @Test
    void aNodeAloneIsEmptiedAfterARestart() throws Exception {
        start(1, 1);
        fillDisks();
        cluster.close();
        disks.getFirst().fill();
        cluster = LocalCluster.start(directory, 1, SETTINGS);
        RespSocket client = clients.open(cluster.port(0));
        assertOnlyRemovalsAreTaken(client);
        deleteMostKeys(client);
        awaitRoom(client);
        assertThat(client.ask("STRLEN big0")).isEqualTo(":40000");
    }

    @Test
    void aCacheEvictsOnAFullDisk() throws Exception {
        RespSocket client = start(1, 1);
        fillDisks();
        assertThat(client.ask("CONFIG SET maxmemory 500kb maxmemory-policy allkeys-random"))
                .isEqualTo("OK");
        awaitRoom(client);
    }

    @Test
    void allMembersAreEmptied() throws Exception {
        RespSocket client = start(3, 3);
        fillDisks();
        put(cluster.store(0), "uneven", new byte[3]);
        put(cluster.store(1), "uneven", new byte[3]);
        assertThat(client.ask("STRLEN uneven"))
                .as("what the first full replica has missed")
                .isEqualTo(":3");
        cluster.await(
                "the outage to be seen", () -> cluster.view(0).availability().unwritable() > 0);
        assertOnlyRemovalsAreTaken(client);
        deleteMostKeys(client);
        awaitRoom(client);
        assertThat(client.ask("STRLEN big0")).isEqualTo(":40000");
    }

    @Test
    void aFullLeaderDoesNotTakeSlowReplicasForFull() throws Exception {
        RespSocket client = start(3, 1);
        String key = IntStream.range(0, KEYS)
                .mapToObj(i -> "led" + i)
                .filter(each -> cluster.leaderOf(each) == 0)
                .findFirst()
                .orElseThrow();
        fillDisks();
        cluster.await("the full node to give way", () -> cluster.leaderOf(key) != 0);
        cluster.node(1).leadership().warmsUp(true);
        cluster.node(2).leadership().warmsUp(true);
        cluster.await("the full node to lead again", () -> cluster.leaderOf(key) == 0);

        assertThat(client.ask("SET " + key + " 1")).isEqualTo("OK");
        assertThat(client.ask("INCR " + key)).isEqualTo(":2");
    }

    @Test
    void oneMemberIsEmptiedByFlushall() throws Exception {
        RespSocket client = start(3, 1);
        fillDisks();
        assertThat(client.ask("SET new 1")).isEqualTo("OK");
        assertThat(client.ask("FLUSHALL")).isEqualTo("OK");
        awaitRoom(client);
    }
}
