package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.data.SerializationCommandsTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a comparison with Redis cannot tell of lists, sorted sets, streams and HyperLogLogs. */
class TreeCommandsTest {
    @TempDir
    static Path directory;

    private static LocalCluster node;

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private RespSocket client;

    @BeforeAll
    static void start() throws IOException {
        node = LocalCluster.start(directory, 1);
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = new RespSocket(node.port(0));
        client.ask("FLUSHALL");
    }

    @AfterEach
    void close() throws IOException {
        client.close();
    }

    private List<String> pipeline(Stream<String> lines) throws IOException {
        return client.askAll(lines.map(line -> List.of(line.split(" ", -1))).toList());
    }

    private void repeat(int count, String template) throws IOException {
        assertThat(pipeline(IntStream.rangeClosed(1, count).mapToObj(i -> template.replace("#", "" + i))))
                .noneMatch(reply -> reply.startsWith("-"));
    }

    private static List<String> words(String reply) {
        return List.of(reply.replaceAll("[\\[\\]\"]", "").strip().split(" ", -1));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 35})
    void insertionsThatKeepHalvingOneGapKeepTheirOrderAndStaySmall(int first) throws IOException {
        repeat(40, "RPUSH l #");
        List<String> model = new ArrayList<>(words(client.ask("LRANGE l 0 -1")));
        String pivot = model.get(first);
        for (int i = 0; i < 1000; i++) {
            model.add(model.indexOf(pivot) + i % 2, "n" + i);
            client.ask("LINSERT l " + (i % 2 == 0 ? "BEFORE " : "AFTER ") + pivot + " n" + i);
            pivot = "n" + i;
        }
        assertThat(words(client.ask("LRANGE l 0 -1"))).isEqualTo(model);
        assertThat(Long.parseLong(client.ask("MEMORY USAGE l").substring(1))).isBetween(30_000L, 200_000L);
    }

    @Test
    void aCommandThatFailsAmongItsLikeLeavesTheOthersDoneOnce() throws IOException {
        assertThat(pipeline(Stream.of("1", "2", "3", "x", "4", "5").map(by -> "ZINCRBY z " + by + " m")))
                .containsExactly("\"1\"", "\"3\"", "\"6\"", "-ERR value is not a valid float", "\"10\"", "\"15\"");
        repeat(3, "RPUSH l #");
        assertThat(pipeline(Stream.of("LPOP l", "LPOP l", "LPOP l", "LPOP l", "EXISTS l")))
                .containsExactly("\"1\"", "\"2\"", "\"3\"", "nil", ":0");
    }

    @Test
    void zscanAnswersEachMemberOnceWhileScoresChange() throws IOException {
        repeat(1000, "ZADD z # m#");
        List<String> met = new ArrayList<>();
        String cursor = "0";
        do {
            List<String> reply = words(client.ask("ZSCAN z " + cursor + " COUNT 37"));
            cursor = reply.getFirst();
            reply.stream().filter(word -> word.startsWith("m")).forEach(met::add);
            client.ask("ZINCRBY z 500 m" + random.nextInt(1, 1000));
        } while (!cursor.equals("0"));
        assertThat(met).as("seed " + seed).hasSize(1000).doesNotHaveDuplicates();
    }

    @Test
    void randomMembersComeOnceUnlessTheCountIsNegative() throws IOException {
        repeat(1000, "ZADD z # m#");
        for (int count : new int[] {10, 900, 2000}) {
            assertThat(words(client.ask("ZRANDMEMBER z " + count))).hasSize(Math.min(count, 1000))
                    .doesNotHaveDuplicates();
        }
        assertThat(words(client.ask("ZRANDMEMBER z -2000"))).hasSize(2000).allMatch(word -> word.startsWith("m"));
    }

    @Test
    void anApproximateTrimRemovesWholeBatchesAndAGroupKnowsItsLag() throws IOException {
        repeat(1000, "XADD s # f v");
        client.ask("XGROUP CREATE s g 0");
        client.ask("XREADGROUP GROUP g c COUNT 600 STREAMS s >");
        assertThat(pipeline(Stream.of("555", "~ 444", "~ 0 LIMIT 199").map(how -> "XTRIM s MAXLEN " + how)))
                .containsExactly(":445", ":55", ":100");
        assertThat(client.ask("XINFO GROUPS s")).endsWith("\"entries-read\" :600 \"lag\" :400]]");
        assertThat(client.ask("XREAD STREAMS s +")).isEqualTo("[[\"s\" [[\"1000-0\" [\"f\" \"v\"]]]]]");
    }

    @Test
    void aGroupBeyondTheEndOfAnEmptiedStreamHasNoLag() throws IOException {
        assertThat(pipeline(Stream.of("XADD s 1 f v", "XGROUP CREATE s g 9", "XDEL s 1", "XINFO GROUPS s")).getLast())
                .endsWith("\"lag\" :0]]");
    }

    @Test
    void databasesAreSwappedWithAllTypesAndExpiries() throws IOException {
        repeat(500, "RPUSH k #");
        pipeline(Stream.of("EXPIREAT k 4102444800", "HSET h f v", "SELECT 1", "SET k text", "SWAPDB 0 1"));
        assertThat(pipeline(Stream.of("LLEN k", "EXPIRETIME k", "HGET h f", "SELECT 0", "GET k", "DBSIZE")))
                .containsExactly(":500", ":4102444800", "\"v\"", "OK", "\"text\"", ":1");
    }

    /** Dumped by Redis 8.8 after XADD with IDMP, XREADGROUP and XNACK. */
    @Test
    void aStreamOfRedis8IsRestoredWithTheEntriesThatNoConsumerHas() throws IOException {
        String body = "1b0110000001a2abe6c8e400000000000000001d1d0000000a0001010001010181660200010201000100018176"
                + "020401ff0181000001a2abe6c8e40081000001a2abe6c8e40000000102016781000001a2abe6c8e40001010000"
                + "01a2abe6c8e40000000000000000000000000000000001010163e4c8e6aba2010000e4c8e6aba2010000000100"
                + "0001a2abe6c8e400000000000000000168000081ffffffffffffffff0000004064406401025050010249498100"
                + "0001a2abe6c8e4000100";
        assertThat(client.askAll(List.of(List.of("RESTORE", "s", "0", SerializationCommandsTest.payload(body, 14)))))
                .containsExactly("OK");
        assertThat(client.ask("XAUTOCLAIM s g other 60000 0")).contains("[\"1798180358372-0\" [\"f\" \"v\"]]");
    }

    @Test
    void longMembersAreKeptUpToTheLimit() throws IOException {
        String common = "x".repeat(OpenSortedSet.MEMBER_SIZE_MAX - 2);
        repeat(12, "ZADD z 0 " + common + "#");
        assertThat(client.ask("ZRANK z " + common + "2")).isEqualTo(":4");
        assertThat(client.ask("ZADD z 0 short 0 " + common + "123")).startsWith("-ERR member is too long");
        assertThat(client.ask("ZCARD z")).isEqualTo(":12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RPUSH k v#", "ZADD k # m#", "XADD k # f# v", "PFADD k #"})
    void aDamagedDumpIsRefusedOrCanBeUsed(String fill) throws IOException {
        repeat(6, fill);
        pipeline(Stream.of("XGROUP CREATE k g 0", "XREADGROUP GROUP g c COUNT 2 STREAMS k >"));
        String dumped = client.ask("DUMP k");
        byte[] body = dumped.substring(1, dumped.length() - 11).getBytes(StandardCharsets.ISO_8859_1);
        for (int i = 0; i < 500; i++) {
            byte[] damaged = body.clone();
            damaged[random.nextInt(body.length)] = (byte) (random.nextInt() >> random.nextInt(32));
            String payload = SerializationCommandsTest.payload(HexFormat.of().formatHex(damaged), 10);
            assertThat(client.askAll(List.of(List.of("RESTORE", "k", "0", payload, "REPLACE"), List.of("DUMP", "k"),
                            List.of("XINFO", "STREAM", "k", "FULL"), List.of("PFADD", "k", "x"))))
                    .as("seed " + seed)
                    .noneMatch(reply -> reply.startsWith("-ERR internal") || reply.startsWith("-OOM"));
        }
    }
}
