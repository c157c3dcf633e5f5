package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script stands at a gate while the times of its keys pass, and while others read, listen and compact. */
final class ExpiryUnderLongScriptTest {
    /** Compaction leaves alone what has expired within the last second. */
    private static final int FINAL_AFTER_MILLIS = 1200;

    private static final String GATE = " redis.call('gate') ";
    private static final List<String> TYPES = List.of("string", "hash", "set", "zset", "list");

    /** The script prolongs the first five keys before the gate, the next five behind it, and only changes the last. */
    private static final String PROLONG = "local answers = 0 "
            + "for i = 1, 5 do answers = answers + redis.call('persist', KEYS[i]) end" + GATE
            + "for i = 6, 10 do answers = answers + redis.call('expire', KEYS[i], 1000) end "
            + "redis.call('hset', KEYS[11], 'late', 1) return answers";

    private final Semaphore arrived = new Semaphore(0);
    private volatile CompletableFuture<Void> opened = new CompletableFuture<>();

    @TempDir
    Path directory;

    @AutoClose
    private final Clients clients = new Clients();

    private LocalCluster cluster;
    private int nodes;
    private RespSocket other;

    private void start(int count) throws IOException {
        nodes = count;
        String settings = "partitions 16 warm-up-max 0 read-timeout 60000 write-timeout 60000 peer-timeout 60000";
        cluster = LocalCluster.start(
                directory, count, table -> table.add("gate", 1, this::gate), settings.split(" ", -1));
        if (count > 1) {
            cluster.awaitLeaders();
        }
        other = connect(1);
    }

    @AfterEach
    void stop() throws IOException {
        opened.complete(null);
        cluster.close();
    }

    private void gate(Call call) {
        call.execution().section().checkMayWait();
        arrived.release();
        opened.join();
        call.reply().ok();
    }

    private RespSocket connect(int node, String... commands) throws IOException {
        return clients.open(cluster.port(node % nodes), commands);
    }

    private void fill(String key) throws IOException {
        List<String> numbers =
                IntStream.range(0, 600).mapToObj(Integer::toString).toList();
        List<String> words = new ArrayList<>(List.of(
                switch (key.substring(key.indexOf(':') + 1)) {
                    case "string" -> "SET";
                    case "hash" -> "HSET";
                    case "set" -> "SADD";
                    case "zset" -> "ZADD";
                    default -> "RPUSH";
                },
                key));
        words.addAll(key.endsWith("string") ? List.of("value") : numbers);
        assertThat(other.ask(words)).doesNotStartWith("-");
    }

    private static String reading(String key) {
        return switch (key.substring(key.indexOf(':') + 1)) {
            case "string" -> "GET " + key;
            case "hash" -> "HGETALL " + key;
            case "set" -> "SORT_RO " + key;
            case "zset" -> "ZRANGE " + key + " 0 -1";
            default -> "LRANGE " + key + " 0 -1";
        };
    }

    /**
     * Gives keys a time to live, and brings a script to the gate before that is over. A slow machine needs more time.
     *
     * @param expiring the commands that set a time in milliseconds, which stands in place of {@code #}
     * @return when the keys expire
     */
    private long bringToGate(
            RespSocket client, List<String> keys, List<String> expiring, String script, List<String> named)
            throws Exception {
        for (long ttlMillis = 200; ; ttlMillis *= 4) {
            for (String key : keys) {
                fill(key);
            }
            compact();
            long endMillis = System.currentTimeMillis() + ttlMillis;
            for (String command : expiring) {
                other.ask(command.replace("#", Long.toString(endMillis)));
            }
            client.send("EVAL \"" + script + "\" " + named.size() + " " + String.join(" ", named));
            assertThat(arrived.tryAcquire(Patience.MILLIS, TimeUnit.MILLISECONDS))
                    .isTrue();
            if (System.currentTimeMillis() < endMillis) {
                return endMillis;
            }
            opened.complete(null);
            client.read();
            opened = new CompletableFuture<>();
            arrived.drainPermits();
            other.ask("FLUSHALL");
        }
    }

    /** The writes also advance the clock that gives the script its versions. */
    private void writeUntil(long millis) throws IOException {
        assertThat(other.ask("BLPOP nothing " + Math.max(1, millis - System.currentTimeMillis()) / 1000.0))
                .doesNotStartWith("-");
        do {
            assertThat(other.ask("SET unrelated 1")).isEqualTo("OK");
        } while (System.currentTimeMillis() <= millis);
    }

    private void compact() throws IOException {
        for (int node = 0; node < nodes; node++) {
            cluster.store(node).flush();
            cluster.store(node).compact();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void keysThatAScriptProlongsStayWholeAndNobodySeesThemExpire(int count) throws Exception {
        start(count);
        List<String> prolonged = Stream.of("early:", "late:")
                .flatMap(prefix -> TYPES.stream().map(prefix::concat))
                .toList();
        List<String> keys =
                Stream.concat(prolonged.stream(), Stream.of("changed:hash")).toList();
        RespSocket listener = connect(2, "CONFIG SET notify-keyspace-events Ex", "SUBSCRIBE __keyevent@0__:expired");
        RespSocket client = connect(0);
        List<String> expiring =
                keys.stream().map(key -> "PEXPIREAT " + key + " #").toList();
        long endMillis = bringToGate(client, keys, expiring, PROLONG, keys);
        other.ask("SET begin 1 PX 1");
        while (!listener.read().contains("begin")) {
            // These are the events of a start that came too late.
        }
        compact();
        writeUntil(endMillis + FINAL_AFTER_MILLIS);
        compact();
        List<RespSocket> readers = new ArrayList<>();
        for (String key : prolonged) {
            readers.add(connect(readers.size()));
            readers.getLast().send(reading(key));
        }
        other.ask("SET meanwhile 1 PX 1");
        assertThat(listener.read()).contains("meanwhile");

        opened.complete(null);
        assertThat(client.read()).isEqualTo(":10");
        for (int node = 0; node < nodes; node++) {
            cluster.store(node).compact();
        }
        for (int i = 0; i < prolonged.size(); i++) {
            String key = prolonged.get(i);
            fill("whole" + key);
            String whole = other.ask(reading("whole" + key));
            assertThat(readers.get(i).read()).as(key).isEqualTo(whole);
            assertThat(other.ask(reading(key))).as(key).isEqualTo(whole);
        }
        assertThat(other.ask("EXISTS changed:hash")).isEqualTo(":0");
        assertThat(listener.read()).contains("changed:hash");
        other.ask("SET end 1 PX 300");
        assertThat(listener.read()).contains("end");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aKeyThatWasSeenExpiredIsNotRevivedByAScriptThatHadNotNamedIt(int count) throws Exception {
        start(count);
        RespSocket client = connect(0);
        String script = GATE + "return redis.call('persist', 'a:string')";
        writeUntil(bringToGate(client, List.of("a:string"), List.of("PEXPIREAT a:string #"), script, List.of()));
        assertThat(other.ask("GET a:string")).isEqualTo("nil");
        opened.complete(null);
        assertThat(client.read()).isEqualTo(":0");
        assertThat(other.ask("GET a:string")).isEqualTo("nil");
    }

    @Test
    void nobodySeesAFieldExpireThatAScriptOfASingleNodeProlongs() throws Exception {
        start(1);
        RespSocket client = connect(0);
        List<String> expiring =
                List.of("HSET small 0 1 2 3", "HPEXPIREAT small # FIELDS 1 0", "HPEXPIREAT large:hash # FIELDS 1 0");
        String script = GATE + "return redis.call('hpersist', KEYS[1], 'fields', 1, 0)[1]"
                + " + redis.call('hpersist', KEYS[2], 'fields', 1, 0)[1]";
        writeUntil(bringToGate(client, List.of("large:hash"), expiring, script, List.of("small", "large:hash")));
        List<RespSocket> readers = List.of(connect(0), connect(0), connect(0));
        readers.get(0).send("HGET small 0");
        readers.get(1).send("HGET large:hash 0");
        readers.get(2).send("HLEN large:hash");
        writeUntil(0);
        opened.complete(null);
        assertThat(client.read()).isEqualTo(":2");
        assertThat(readers.get(0).read()
                        + readers.get(1).read()
                        + readers.get(2).read())
                .isEqualTo("\"1\"\"1\":300");
    }
}
