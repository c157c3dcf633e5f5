package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What the commands of Redis 8.8 and Valkey 9.1 need of a cluster. All tests share three nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NewerCommandsInClusterTest {
    private final List<RespSocket> nodes = new ArrayList<>();
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, 3, "partitions", "16");
        for (int i = 0; i < 3; i++) {
            nodes.add(new RespSocket(cluster.port(i)));
        }
        play(nodes.getFirst(), """
            RT.KEYSPACE SET sloppy: quorum sloppy → OK
            RT.KEYSPACE SET cart: conflict siblings quorum sloppy → OK
            """);
        cluster.await(
                "the keyspaces",
                () -> IntStream.range(0, 3)
                        .allMatch(i ->
                                cluster.node(i).ring().topology().keyspaces().size() == 3));
    }

    @AfterAll
    void stop() throws IOException {
        for (RespSocket node : nodes) {
            node.close();
        }
        cluster.close();
    }

    @BeforeEach
    void empty() throws IOException {
        play(nodes.getFirst(), "FLUSHALL → OK");
    }

    /** Each line is a command, an arrow and the reply. */
    private static void play(RespSocket client, String transcript) throws IOException {
        for (String line : transcript.lines().toList()) {
            String[] parts = line.split(" → ", -1);
            assertThat(client.ask(parts[0])).as(parts[0]).isEqualTo(parts[1]);
        }
    }

    private static List<List<String>> requests(String... lines) {
        return Stream.of(lines).map(line -> List.of(line.split(" ", -1))).toList();
    }

    @Test
    void msetexWithoutALeaderRunsInParts() throws IOException {
        play(nodes.get(1), """
            MSETEX 2 sloppy:a 1 sloppy:b 2 XX → :0
            MSETEX 2 sloppy:a 1 sloppy:b 2 NX EXAT 4102444800 → :1
            MSETEX 2 sloppy:b 3 sloppy:c 4 NX → :0
            MSETEX 2 sloppy:b 3 sloppy:c 4 NX EX 0 → -ERR invalid expire time in 'msetex' command
            MSETEX 3 sloppy:b 3 sloppy:c 4 sloppy:c 5 KEEPTTL → :1
            MGET sloppy:a sloppy:b sloppy:c → ["1" "3" "5"]
            EXPIRETIME sloppy:b → :4102444800
            EXPIRETIME sloppy:c → :-1
            MULTI → OK
            MSETEX 2 sloppy:a 6 sloppy:b 7 XX → QUEUED
            GET sloppy:b → QUEUED
            EXEC → [:1 "7"]
            """);
    }

    @Test
    void increxCountsWhereSiblingsAreKept() throws IOException {
        play(nodes.get(0), "INCREX cart:n BYINT 2 EXAT 4102444800 → [:2 :2]");
        play(nodes.get(1), "INCREX cart:n BYINT 5 UBOUND 4 SATURATE → [:4 :2]");
        play(nodes.get(2), """
            INCR cart:n → :5
            EXPIRETIME cart:n → :4102444800
            INCREX cart:n PERSIST → [:6 :1]
            EXPIRETIME cart:n → :-1
            """);
        assertThat(nodes.get(2).ask("INCREX cart:n BYFLOAT 1")).startsWith("-ERR fractions are not counted");
    }

    /** Keys of many slots; three of them have the tag {@code a}, whose slot is 15495. */
    private List<String> fill() throws IOException {
        List<String> keys = IntStream.range(0, 40)
                .mapToObj(i -> i < 3 ? "{a}" + i : "key" + i)
                .toList();
        assertThat(nodes.getFirst()
                        .askAll(keys.stream()
                                .map(key -> List.of("SET", key, "v"))
                                .toList()))
                .containsOnly("OK");
        return keys;
    }

    /** Asks another node in each step. */
    private List<String> clusterscan(String options) throws IOException {
        List<String> keys = new ArrayList<>();
        String cursor = "0";
        do {
            String reply = nodes.get(keys.size() % 3).ask("CLUSTERSCAN " + cursor + " COUNT 2" + options);
            List<String> words =
                    List.of(reply.replaceAll("[\\[\\]\"]", "").strip().split(" ", -1));
            cursor = words.getFirst();
            keys.addAll(words.subList(1, words.size()));
        } while (!cursor.equals("0"));
        return keys;
    }

    @Test
    void clusterscanWalksTheClusterOrOneSlot() throws IOException {
        List<String> keys = fill();
        assertThat(clusterscan("")).containsExactlyInAnyOrderElementsOf(keys);
        assertThat(clusterscan(" SLOT 15495")).containsExactlyInAnyOrderElementsOf(keys.subList(0, 3));
        assertThat(clusterscan(" MATCH {a}[12]")).containsExactlyInAnyOrder("{a}1", "{a}2");
        assertThat(clusterscan(" MATCH {?}1")).containsExactly("{a}1");
        assertThat(clusterscan(" SLOT 1 MATCH {a}*")).isEmpty();
        play(nodes.getFirst(), """
            CLUSTERSCAN 7 SLOT 15495 → -ERR Cursor slot mismatch with SLOT argument
            CLUSTERSCAN 0 SLOT 16384 → -ERR Invalid or out of range slot
            SCAN 0 SLOT 1 → -ERR syntax error
            """);
    }

    @Test
    void slotsAreCountedInTheWholeClusterAndShownByTheirMasters() throws IOException {
        List<String> keys = fill();
        play(nodes.get(1), """
            CLUSTER SLOT-STATS SLOTSRANGE 15495 15496 → [[:15495 ["key-count" :3]] [:15496 ["key-count" :0]]]
            CLUSTER SLOT-STATS ORDERBY key-count LIMIT 1 → [[:15495 ["key-count" :3]]]
            """);
        long slotCount = 0;
        long keyCount = 0;
        for (int i = 0; i < 3; i++) {
            try (RespSocket master = new RespSocket(cluster.node(i).clusterClientPort())) {
                LongSummaryStatistics counts = Pattern.compile("count\" :(\\d+)")
                        .matcher(master.ask("CLUSTER SLOT-STATS SLOTSRANGE 0 16383"))
                        .results()
                        .collect(Collectors.summarizingLong(found -> Long.parseLong(found.group(1))));
                slotCount += counts.getCount();
                keyCount += counts.getSum();
            }
        }
        assertThat(List.of(slotCount, keyCount)).containsExactly(16_384L, (long) keys.size());
    }

    @Test
    void aUserStaysInItsDatabasesAtEveryNode() throws IOException {
        play(nodes.getFirst(), "ACL SETUSER tenant on nopass ~* +@all db=1,99 (+get ~* db=2) → OK");
        String denied = "-NOPERM No permissions to access database";
        for (int i = 0; i < 3; i++) {
            try (RespSocket tenant = new RespSocket(cluster.port(i))) {
                play(tenant, """
                    AUTH tenant x → OK
                    GET k → DENIED
                    DBSIZE → DENIED
                    CLUSTER GETKEYSINSLOT 1 1 → DENIED
                    MOVE k 1 → DENIED
                    MULTI → OK
                    SELECT 99 → QUEUED
                    SET k v → DENIED
                    DISCARD → OK
                    MULTI → OK
                    SELECT 1 → QUEUED
                    SET k v → QUEUED
                    EXEC → [OK OK]
                    GET k → "v"
                    SELECT 0 → DENIED
                    MOVE k 0 → DENIED
                    COPY k c DB 2 → DENIED
                    SWAPDB 1 0 → DENIED
                    FLUSHALL → DENIED
                    """.replace("DENIED", denied));
                assertThat(tenant.ask(List.of("EVAL", "return redis.call('SELECT', 0)", "1", "k")))
                        .contains("can't access this database");
            }
        }
        assertThat(nodes.get(2).ask("ACL LIST")).contains("db=1,99 +@all (~* resetchannels db=2 -@all +get)");
        assertThat(nodes.get(2).ask("ACL GETUSER tenant")).contains("\"databases\" \"db=1,99\"");
        assertThat(nodes.get(2).ask("ACL LOG")).contains("\"reason\" \"database\"");
        play(nodes.getFirst(), "ACL DELUSER tenant → :1");
    }

    @Test
    void execChecksTheDatabasesAgain() throws IOException {
        play(nodes.getFirst(), "ACL SETUSER changing on nopass ~* +@all → OK");
        try (RespSocket client = new RespSocket(cluster.port(0))) {
            assertThat(client.askAll(requests("AUTH changing x", "MULTI", "SET k v", "SELECT 1")))
                    .containsOnly("OK", "QUEUED");
            play(nodes.getFirst(), "ACL SETUSER changing db=1 → OK");
            assertThat(client.ask("EXEC")).contains("No permissions to access database");
        }
        play(nodes.getFirst(), "ACL DELUSER changing → :1");
    }

    /** Each line is a command, an arrow, and the channels and messages that a subscriber at another node hears. */
    private void hear(String letters, String pattern, String transcript) throws IOException {
        play(nodes.get(0), "CONFIG SET notify-keyspace-events " + letters + " → OK");
        try (RespSocket subscriber = new RespSocket(cluster.port(2))) {
            subscriber.ask("PSUBSCRIBE " + pattern);
            cluster.await(
                    "the letters",
                    () -> IntStream.range(0, 3).allMatch(i -> !eventFlags(i).isEmpty()));
            for (String line : transcript.lines().toList()) {
                String[] parts = line.split(" → ", -1);
                assertThat(nodes.get(1).ask(parts[0])).doesNotStartWith("-");
                for (String expected : parts.length == 1 ? new String[0] : parts[1].split("; ", -1)) {
                    assertThat(subscriber.read().replace("\"", "").replace("\n", "/"))
                            .as(parts[0])
                            .isEqualTo("[pmessage " + pattern + " __" + expected + "]");
                }
            }
        } finally {
            nodes.get(0).ask(List.of("CONFIG", "SET", "notify-keyspace-events", ""));
            cluster.await(
                    "silence",
                    () -> IntStream.range(0, 3).allMatch(i -> eventFlags(i).isEmpty()));
        }
    }

    private String eventFlags(int node) {
        return cluster.server(node).services().messaging().eventFlags();
    }

    @Test
    void replacedValuesAreNotified() throws IOException {
        hear("Eoc", "__key*", """
            SET a 1
            INCR a
            SET a 2 → keyevent@0__:overwritten a
            SADD s 1
            SUNIONSTORE a s → keyevent@0__:overwritten a; keyevent@0__:type_changed a
            SET a 3 NX
            COPY a c DB 1
            COPY a c DB 1 REPLACE → keyevent@1__:overwritten c
            RENAME a s → keyevent@0__:overwritten s
            MSETEX 1 s 1 → keyevent@0__:overwritten s; keyevent@0__:type_changed s
            """);
    }

    @Test
    void eventsOfHashesNameTheirFields() throws IOException {
        hear("hS", "__subkey*", """
            HSET h a 1 b,c 2 → subkeyspace@0__:h hset|1:a,3:b,c
            HINCRBY h a 1 → subkeyspace@0__:h hincrby|1:a
            HDEL h x a → subkeyspace@0__:h hdel|1:a
            HSETEX h EX 100 FIELDS 1 d 1 → subkeyspace@0__:h hset|1:d; subkeyspace@0__:h hexpire|1:d
            HPERSIST h FIELDS 2 b,c d → subkeyspace@0__:h hpersist|1:d
            HPEXPIRE h 30 FIELDS 2 x d → subkeyspace@0__:h hexpire|1:d; subkeyspace@0__:h hexpired|1:d
            """);
        hear("hTIV", "__subkey*", """
            HSET h a 1 → subkeyevent@0__:hset 1:h|1:a; subkeyspaceitem@0__:h/a hset; \
            subkeyspaceevent@0__:hset|h 1:a
            """);
    }

    @Test
    void sortIsNotOvertakenByALaterWriteOfAKeyThatItsPatternNames() throws IOException {
        for (int i = 0; i < 20; i++) {
            List<String> replies = nodes.get(i % 3)
                    .askAll(requests(
                            "SET name1 before",
                            "RPUSH list" + i + " 1",
                            "SORT list" + i + " GET name*",
                            "SET name1 after"));
            assertThat(replies.get(2)).isEqualTo("[\"before\"]");
        }
    }
}
