package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.topology.Eviction;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.KeyspaceSyntax;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Caches on a node alone and on three nodes. Each test has a prefix of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EvictionTest {
    private static final String VALUE = "v".repeat(1000);
    private static final String[] PATIENT = {
        "write-timeout", "30000", "read-timeout", "30000", "peer-timeout", "30000",
        "notify-keyspace-events", "Ee", "keyspace", "lru: maxmemory 1gb maxmemory-policy allkeys-lru;"
                + "lfu: maxmemory 1gb maxmemory-policy allkeys-lfu"
    };

    private final Clients clients = new Clients();
    private LocalCluster alone;
    private LocalCluster three;
    private RespSocket client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        alone = LocalCluster.start(directory.resolve("alone"), 1, PATIENT);
        three = LocalCluster.start(directory.resolve("three"), 3, PATIENT);
        client = clients.open(alone.port(0));
        alone.await("the evictors", () -> Stream.of(alone.server(0), three.server(0), three.server(1), three.server(2))
                .allMatch(server -> server.services().metrics().recentUse != null));
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        alone.close();
        three.close();
    }

    /** Runs a command for each number from 1 on, in place of {@code #}. Counts the replies that are 1. */
    private static long each(RespSocket at, int count, String command) throws IOException {
        List<String> replies = at.askAll(IntStream.rangeClosed(1, count)
                .mapToObj(i -> List.of(command.replace("#", "" + i).split(" ", -1)))
                .toList());
        assertThat(replies).noneMatch(reply -> reply.startsWith("-"));
        return replies.stream().filter(":1"::equals).count();
    }

    private static void awaitAtMost(int wanted, RespSocket at, int count, String key) {
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT)
                .until(() -> each(at, count, "EXISTS " + key) <= wanted);
    }

    @Test
    void keysThatAreReadAtOneNodeAreKeptByAll() throws IOException {
        RespSocket writer = clients.open(three.port(0), "RT.CONSISTENCY WRITE ALL");
        RespSocket listener = clients.open(three.port(2), "SUBSCRIBE __keyevent@0__:evicted");
        each(writer, 30, "SET other:# " + VALUE);
        each(writer, 30, "SET lru:read# " + VALUE);
        each(writer, 300, "SET lru:# " + VALUE);
        long writtenMillis = System.currentTimeMillis();
        RespSocket reader = clients.open(three.port(1));
        Awaitility.await().pollInSameThread().until(() -> System.currentTimeMillis() > writtenMillis + 100);
        each(reader, 30, "GET lru:read#");

        assertThat(writer.ask("RT.KEYSPACE SET lru: maxmemory 200k")).isEqualTo("OK");

        awaitAtMost(170, writer, 300, "lru:#");
        assertThat(each(writer, 300, "EXISTS lru:#")).isGreaterThan(120);
        assertThat(each(writer, 30, "EXISTS lru:read#") + each(writer, 30, "EXISTS other:#")).isEqualTo(60);
        assertThat(listener.read()).contains("evicted");
    }

    @Test
    void keysOfOneSlotMayUseTheWholeLimit() throws IOException {
        RespSocket writer = clients.open(three.port(0), "RT.CONSISTENCY WRITE ALL");
        each(writer, 200, "HSET tag:{one}# field " + VALUE);
        assertThat(writer.ask("RT.KEYSPACE SET tag: maxmemory 100k maxmemory-policy allkeys-random")).isEqualTo("OK");
        awaitAtMost(100, writer, 200, "tag:{one}#");
        assertThat(each(writer, 200, "EXISTS tag:{one}#")).isGreaterThan(70);
    }

    @Test
    void keysThatAreUsedOftenOutlastNewerOnes() throws IOException {
        for (int i = 0; i < 8; i++) {
            each(client, 20, "SET lfu:often# " + VALUE);
        }
        each(client, 100, "SET lfu:# " + VALUE);
        client.ask("RT.KEYSPACE SET lfu: maxmemory 50k");
        awaitAtMost(30, client, 100, "lfu:#");
        assertThat(each(client, 20, "EXISTS lfu:often#")).isEqualTo(20);
    }

    @Test
    void objectFreqCountsTheUsesOfAKeyOfACache() throws IOException {
        client.ask("SET lru:counted v");
        client.ask("SET uncounted v");
        each(client, 9, "GET lru:counted");
        // Counts halve now and then.
        assertThat(Long.parseLong(client.ask("OBJECT FREQ lru:counted").substring(1))).isBetween(5L, 10L);
        each(client, 600, "GET lru:counted");
        assertThat(client.ask("OBJECT FREQ lru:counted")).isEqualTo(":255");
        assertThat(client.ask("OBJECT FREQ uncounted")).contains("access frequency not tracked");
    }

    @Test
    void objectIdletimeOfAKeyOfACacheCountsFromItsLastRead() throws IOException {
        client.ask("SET lru:idle v");
        alone.await("an idle key", () -> idleSeconds("lru:idle") >= 2);
        long readNanos = System.nanoTime();
        client.ask("GET lru:idle");
        long idleSeconds = idleSeconds("lru:idle");
        assertThat(idleSeconds).isLessThanOrEqualTo((System.nanoTime() - readNanos) / 1_000_000_000 + 1);
    }

    private long idleSeconds(String key) {
        try {
            return Long.parseLong(client.ask("OBJECT IDLETIME " + key).substring(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void volatileTtlTakesWhatEndsFirstAndNothingElse() throws IOException {
        each(client, 20, "SET ttl:kept# " + VALUE);
        each(client, 20, "SET ttl:late# " + VALUE + " EX 900000");
        each(client, 100, "SET ttl:# " + VALUE + " EX #000");
        client.ask("RT.KEYSPACE SET ttl: maxmemory 60k maxmemory-policy volatile-ttl");
        awaitAtMost(20, client, 100, "ttl:#");
        assertThat(each(client, 20, "EXISTS ttl:late#")).isEqualTo(20);

        client.ask("RT.KEYSPACE SET ttl: maxmemory 1");
        awaitAtMost(0, client, 20, "ttl:late#");
        assertThat(each(client, 20, "RT.EVICT ttl:kept# " + Long.MAX_VALUE)).isZero();
        assertThat(each(client, 20, "EXISTS ttl:kept#")).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "RPUSH big:key #", "SADD big:key #", "HSET big:key # ", "ZADD big:key # #", "XADD big:key * f "
    })
    void theElementsOfALargeCollectionCount(String command) throws IOException {
        client.ask("RT.KEYSPACE SET big: maxmemory-policy noeviction");
        each(client, 300, command + VALUE);
        client.ask("RT.KEYSPACE SET big: maxmemory 250k maxmemory-policy allkeys-random");
        Clients.await(client, "EXISTS big:key", ":0");
    }

    @Test
    void aKeyIsNotEvictedIfItIsNewerOrNoPartOfACache() throws IOException {
        client.ask("MSET lru:new 1 plain 1");
        assertThat(client.ask("RT.EVICT lru:new 1")).isEqualTo(":0");
        assertThat(client.ask("RT.EVICT plain " + Long.MAX_VALUE)).isEqualTo(":0");
        assertThat(client.ask("RT.EVICT lru:new " + Long.MAX_VALUE)).isEqualTo(":1");
    }

    @Test
    void evictionHasToBeAskedForByKeyspace() throws IOException {
        assertThat(client.ask("CONFIG SET maxmemory 0")).isEqualTo("OK");
        assertThat(client.ask("RT.KEYSPACE SET x: maxmemory 1mb")).contains("needs a maxmemory-policy");
        assertThat(client.ask("RT.KEYSPACE SET x: maxmemory 99999999999tb")).contains("is no size");
        Keyspace all = KeyspaceSyntax.parse("\"\" maxmemory 2kb maxmemory-policy allkeys-lru", Keyspace.DEFAULT);
        assertThat(all.eviction().bytesMax()).isEqualTo(2048);
        assertThat(KeyspaceSyntax.parse("orders: quorum strict", all).eviction()).isEqualTo(Eviction.NONE);
    }
}
