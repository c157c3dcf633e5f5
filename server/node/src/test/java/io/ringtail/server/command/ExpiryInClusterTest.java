package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Expiries reach subscribers, transactions and waiting clients at each of three nodes. */
class ExpiryInClusterTest {
    private static final String[] SETTINGS = {"partitions", "16", "warm-up-max", "0"};

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster cluster;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory.resolve("shared"), 3, SETTINGS);
    }

    private static String fields(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> " f" + i + " v")
                .collect(Collectors.joining("", " FIELDS " + count, ""));
    }

    /** The names of the next keyspace events. */
    private static List<String> read(RespSocket listener, int count) throws IOException {
        List<String> events = new ArrayList<>();
        while (events.size() < count) {
            events.add(listener.read().replaceAll(".* \"(.*)\"]", "$1"));
        }
        return events;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 200})
    void theLastFieldsOfAHashAreHeardOnceAndLeaveNoKey(int count) throws IOException {
        String key = "heard" + count;
        RespSocket listener = clients.open(
                cluster.port(0), "CONFIG SET notify-keyspace-events KA", "SUBSCRIBE __keyspace@0__:" + key);
        RespSocket writer = clients.open(cluster.port(1), "HSETEX " + key + " PX 300" + fields(count));
        assertThat(read(listener, 4)).containsExactly("hset", "hexpire", "hexpired", "del");
        assertThat(writer.ask("HLEN " + key) + writer.ask("EXISTS " + key)).isEqualTo(":0:0");
        assertThat(writer.ask("RPUSH " + key + " a")).isEqualTo(":1");
        assertThat(read(listener, 1)).containsExactly("rpush");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 200})
    void aTransactionFailsAtEveryNodeWhenAFieldOfAWatchedHashHasExpired(int count) throws IOException {
        String key = "watched" + count;
        List<RespSocket> watchers =
                List.of(clients.open(cluster.port(0)), clients.open(cluster.port(1)), clients.open(cluster.port(2)));
        RespSocket writer =
                clients.open(cluster.port(0), "HSETEX " + key + fields(count), "HPEXPIRE " + key + " 400 FIELDS 1 f0");
        List<Boolean> sawField = new ArrayList<>();
        for (RespSocket watcher : watchers) {
            assertThat(watcher.ask("WATCH " + key)).isEqualTo("OK");
            sawField.add(watcher.ask("HEXISTS " + key + " f0").equals(":1"));
        }
        Clients.await(writer, "HLEN " + key, ":" + (count - 1));
        for (int i = 0; i < 3; i++) {
            // On a busy machine the field may have expired before a client has watched it.
            if (sawField.get(i)) {
                assertThat(transaction(watchers.get(i), key)).isEqualTo("nil");
            }
        }
        assertThat(writer.ask("WATCH " + key)).isEqualTo("OK");
        assertThat(transaction(writer, key)).isEqualTo("[:0]");
    }

    private static String transaction(RespSocket client, String key) throws IOException {
        assertThat(client.ask("MULTI") + client.ask("HDEL " + key + " none")).isEqualTo("OKQUEUED");
        return client.ask("EXEC");
    }

    @Test
    void theReadersOfAGroupAreToldWhenItsStreamExpiresThoughTheFirstHasLeft() throws IOException {
        RespSocket writer = clients.open(cluster.port(0), "XGROUP CREATE stream g $ MKSTREAM");
        List<RespSocket> readers = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            RespSocket reader = clients.open(cluster.port(node));
            // A client that gets no offer is put in line anew after 30 seconds, and would be told then.
            reader.send("XREADGROUP GROUP g c BLOCK 20000 STREAMS stream >");
            Clients.await(clients.open(cluster.port(node)), "INFO clients", "blocked_clients:1");
            readers.add(reader);
        }
        assertThat(writer.ask("PEXPIRE stream 300")).isEqualTo(":1");
        readers.removeFirst().close();
        for (RespSocket reader : readers) {
            assertThat(reader.read()).startsWith("-NOGROUP");
        }
    }

    @Test
    void aReaderIsToldOfAnExpiryThatWasSetBeforeItBeganToWait() throws IOException {
        RespSocket reader = clients.open(cluster.port(1), "XGROUP CREATE doomed g $ MKSTREAM", "PEXPIRE doomed 1500");

        assertThat(reader.ask("XREADGROUP GROUP g c BLOCK 20000 STREAMS doomed >"))
                .startsWith("-NOGROUP");
    }

    @Test
    void keysThatExpireBeforeAStoppedNodeCountsAsDownAreHeard() throws IOException {
        try (LocalCluster own = LocalCluster.start(directory.resolve("own"), 3, SETTINGS)) {
            RespSocket listener = clients.open(
                    own.port(0), "CONFIG SET notify-keyspace-events Ex", "SUBSCRIBE __keyevent@0__:expired");
            RespSocket writer = clients.open(own.port(0));
            own.stop(2);
            List<String> keys = IntStream.range(0, 30).mapToObj(i -> "key" + i).toList();
            for (String key : keys) {
                assertThat(writer.ask("SET " + key + " v PX 50")).isEqualTo("OK");
            }
            assertThat(read(listener, keys.size())).containsExactlyInAnyOrderElementsOf(keys);
        }
    }
}
