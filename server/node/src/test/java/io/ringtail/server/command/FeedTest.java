package io.ringtail.server.command;

import static io.ringtail.server.command.Clients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code RT.FEED} on three nodes. Each test has a database, or a cluster, of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FeedTest {

    private final Clients clients = new Clients();
    private final AtomicInteger databases = new AtomicInteger();
    private LocalCluster three;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        three = LocalCluster.start(
                directory, 3, "write-timeout", "30000", "read-timeout", "30000", "peer-timeout", "30000");
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        three.close();
    }

    private RespSocket open(String... commands) throws IOException {
        RespSocket client = clients.open(three.port(1), "SELECT " + databases.incrementAndGet());
        run(client, commands);
        return client;
    }

    private static void run(RespSocket client, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(client.ask(command)).as(command).doesNotStartWith("-");
        }
    }

    /** Without ids and quotes. */
    private static List<String> entries(RespSocket client) throws IOException {
        return Pattern.compile("\\[\"\\d+-\\d+\" \\[(\"event\".*?\")]]")
                .matcher(client.ask("XRANGE s - +"))
                .results()
                .map(entry -> entry.group(1).replace("\"", ""))
                .toList();
    }

    private static void awaitLast(RespSocket client, String entry) {
        Awaitility.await()
                .pollInSameThread()
                .atMost(Patience.LIMIT)
                .pollInterval(Duration.ofMillis(10))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(entries(client)).last().isEqualTo(entry));
    }

    private static void expect(RespSocket client, String command, String entry) throws IOException {
        run(client, command);
        awaitLast(client, entry);
    }

    @Test
    void entriesHaveTheStatesOfKeys() throws IOException {
        RespSocket client = open("SET k*:old 1", "SET kx:other 1", "RT.FEED CREATE states PREFIX k*: STREAM s");
        awaitLast(client, "event set key k*:old type string expires -1 value 1");
        assertThat(entries(client)).hasSize(2).first().isEqualTo("event reset");

        expect(
                client,
                "SET k*:s v PXAT 99999999999999",
                "event set key k*:s type string expires 99999999999999 value v");
        expect(client, "HSET k*:h a 1", "event set key k*:h type hash expires -1 field:a 1");
        expect(client, "JSON.SET k*:j $ [1,2.5]", "event set key k*:j type ReJSON-RL expires -1 value [1,2.5]");
        expect(client, "ZADD k*:z 1 m", "event set key k*:z type zset expires -1");
        expect(client, "SETRANGE k*:big 65536 x", "event set key k*:big type string expires -1");
        expect(client, "DEL k*:z", "event del key k*:z");
        // A feed that comes to this write only after the expiry tells "del".
        expect(client, "PEXPIRE k*:old 3000", "event expired key k*:old");
        expect(client, "HSETEX k*:h PX 50 FIELDS 1 b 2", "event set key k*:h type hash expires -1 field:a 1");
        assertThat(entries(client)).noneMatch(entry -> entry.contains("kx:other"));
    }

    @Test
    void threeReplicasOfAWriteMakeOneEntry() throws IOException {
        RespSocket client = open("SET before 1", "RT.FEED CREATE once PREFIX  STREAM s FROM NOW");
        for (int i = 0; i < 20; i++) {
            expect(client, "SADD k" + i + " m", "event set key k" + i + " type set expires -1");
        }
        // Nor does the feed tell of its own stream and position.
        assertThat(entries(client)).hasSize(20);
    }

    @Test
    void aFullStreamWaitsForItsGroupAndLosesNothing() throws IOException {
        RespSocket client = open("RT.FEED CREATE slow PREFIX k STREAM s MAXLEN 5 FROM NOW");
        Set<String> missing = new HashSet<>();
        for (int i = 0; i < 600; i++) {
            missing.add("k" + i);
        }
        var _ = client.askAll(
                missing.stream().map(key -> List.of("SET", key, "1")).toList());
        await(client, "RT.FEED LIST", "\"waiting\"");
        assertThat(entries(client)).hasSizeBetween(10, 300);

        run(client, "XGROUP CREATE s g 0");
        while (!missing.isEmpty()) {
            Pattern.compile("\"(k\\d+)\"")
                    .matcher(client.ask("XREADGROUP GROUP g c NOACK BLOCK 0 STREAMS s >"))
                    .results()
                    .forEach(key -> missing.remove(key.group(1)));
        }
        run(client, "RT.FEED DROP slow");
        assertThat(entries(client)).hasSizeLessThan(300);
    }

    @Test
    void aLostPositionOrStreamIsToldByAReset() throws IOException {
        RespSocket client = open("RT.FEED CREATE lost PREFIX k STREAM s FROM NOW");
        expect(client, "SET k1 1", "event set key k1 type string expires -1 value 1");

        for (String loss : List.of("SET s:position{s} nonsense", "DEL s", "FLUSHDB")) {
            run(client, "XTRIM s MAXLEN 0", loss, "SET k1 " + loss.length());
            awaitLast(client, "event set key k1 type string expires -1 value " + loss.length());
            assertThat(entries(client)).as(loss).contains("event reset");
        }
    }

    @Test
    void aFeedIsListedAtEveryNodeUntilItIsDropped() throws IOException {
        RespSocket client = open("RT.FEED CREATE listed PREFIX k STREAM s MAXLEN 7");
        String described =
                "\"name\" \"listed\" \"db\" :" + databases.get() + " \"prefix\" \"k\" \"stream\" \"s\" \"maxlen\" :7";
        for (int node = 0; node < 3; node++) {
            RespSocket other = clients.open(three.port(node));
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(Patience.LIMIT)
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> assertThat(other.ask("RT.FEED LIST"))
                            .containsPattern(described + " \"node\" \"\\w{12}\" \"state\" \"following\""));
        }

        run(client, "RT.FEED DROP listed");

        assertThat(client.ask("RT.FEED LIST")).doesNotContain("listed");
        assertThat(client.ask("KEYS *")).isEqualTo("[\"s\"]");
        assertThat(client.ask("RT.FEED DROP listed")).isEqualTo("-ERR there is no feed 'listed'");
    }

    @Test
    void whatCannotWorkIsRefused() throws IOException {
        RespSocket client = open(
                "RT.FEED CREATE first PREFIX k STREAM s",
                "SET text 1",
                "RT.KEYSPACE SET sloppy: quorum sloppy",
                "ACL SETUSER shop on nopass ~shop:* +@all");
        Map.of(
                        "first PREFIX k STREAM t", "the feed first exists already",
                        "x PREFIX k STREAM s", "the feed first writes this key already",
                        "x PREFIX k STREAM text", "WRONGTYPE",
                        "x PREFIX k STREAM sloppy:s", "strict keyspace",
                        "x PREFIX k STREAM a}b", "no hash tag",
                        "x,y PREFIX k STREAM t", "the name of a feed",
                        "x PREFIX k STREAM t MAXLEN 0", "must be positive",
                        "x PREFIX k STREAM t FROM", "syntax error",
                        "x PREFIX k PREFIX l", "syntax error")
                .forEach((words, error) -> assertThat(ask(client, "RT.FEED CREATE " + words))
                        .startsWith("-")
                        .contains(error));

        run(client, "AUTH shop any");
        assertThat(client.ask("RT.FEED CREATE x PREFIX k STREAM shop:s")).startsWith("-NOPERM");
        assertThat(client.ask("RT.FEED CREATE x PREFIX shop: STREAM t")).startsWith("-NOPERM");
        run(client, "RT.FEED CREATE x PREFIX shop: STREAM shop:s");
    }

    private static String ask(RespSocket client, String line) {
        try {
            return client.ask(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theFieldsOfALargeHashExpireUnderItsName(@TempDir Path directory) throws IOException {
        try (LocalCluster alone = LocalCluster.start(directory, 1);
                RespSocket client = new RespSocket(alone.port(0))) {
            var _ = client.askAll(IntStream.range(0, 5_000)
                    .mapToObj(i -> List.of("HSET", "k{1}", "f" + i, "v"))
                    .toList());
            run(client, "HPEXPIRE k{1} 2000 FIELDS 1 f0", "RT.FEED CREATE large PREFIX k STREAM s");
            String entry = "event set key k{1} type hash expires -1";
            awaitLast(client, entry);

            await(client, "HEXISTS k{1} f0", ":0");
            long expiredMillis = System.currentTimeMillis();
            await(client, "XRANGE s " + (expiredMillis - 1_000) + " +", "k{1}");
        }
    }

    @Test
    void aStreamIsBoundedInBytes(@TempDir Path directory) throws IOException {
        try (LocalCluster alone = LocalCluster.start(directory, 1, "feed-bytes-max", "1mb")) {
            RespSocket client =
                    clients.open(alone.port(0), "RT.FEED CREATE f PREFIX k STREAM s", "XGROUP CREATE s g 0");
            for (int i = 0; i < 60; i++) {
                run(client, "SET k" + i + " " + "x".repeat(60_000));
            }
            await(client, "RT.FEED LIST", "\"waiting\"");
            run(client, "XGROUP SETID s g 99999999999999");
            await(client, "XLEN s", ":17");
        }
    }
}
