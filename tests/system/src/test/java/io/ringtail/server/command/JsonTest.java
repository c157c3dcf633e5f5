package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JSON on a single node, where trees are resident. {@code -Dringtail.json.commands=N} lengthens the random run. */
class JsonTest {
    @TempDir
    static Path directory;

    private static LocalCluster node;

    private RespSocket client;

    @BeforeAll
    static void start() throws IOException {
        node = LocalCluster.start(directory.resolve("node"), 1, "proto-max-bulk-len", "4mb");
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

    /** @param prefix of the keys */
    static void checkTranscript(RespSocket client, String prefix) throws IOException {
        String transcript;
        try (InputStream in = JsonTest.class.getResourceAsStream("json-transcript.txt")) {
            transcript = new String(in.readAllBytes(), UTF_8);
        }
        for (String line :
                transcript.lines().filter(each -> each.matches("[A-Z].*")).toList()) {
            String[] sides = line.split(" => ", 2);
            String request = sides[0].replaceAll("(?<=^[\\w.]{1,20} |MEMORY )(?=[a-z])", prefix);
            if (request.startsWith("JSON.MGET") || request.startsWith("JSON.MSET")) {
                request = request.replaceAll(" (?=(d|m|none|s)\\b)", " " + prefix);
            }
            List<String> words = Arrays.stream(request.split(" ", -1))
                    .map(word -> new String(word.replace('␣', ' ').getBytes(UTF_8), ISO_8859_1))
                    .toList();
            String reply = new String(client.ask(words).getBytes(ISO_8859_1), UTF_8);
            if (sides[1].endsWith("…")) {
                assertThat(reply).as(request).startsWith(sides[1].replace("…", ""));
            } else {
                assertThat(reply).as(request).isEqualTo(sides[1]);
            }
        }
    }

    static long seed() {
        long seed = Long.getLong("ringtail.seed", 1);
        System.out.println("-Dringtail.seed=" + seed);
        return seed;
    }

    /** Sends pipelines of random commands, some as transactions, and compares the document after each. */
    static void checkRandomCommands(RespSocket client, JsonModel model, int count) throws IOException {
        for (int sent = 0; sent < count; sent += 10) {
            List<JsonModel.Exchange> batch = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                batch.add(model.next());
            }
            batch.add(model.whole());
            if (sent % 30 == 20) {
                batch = inTransaction(batch);
            }
            check(client, batch);
        }
    }

    private static List<JsonModel.Exchange> inTransaction(List<JsonModel.Exchange> batch) {
        List<JsonModel.Exchange> all = new ArrayList<>(List.of(new JsonModel.Exchange(List.of("MULTI"), "OK")));
        batch.forEach(each -> all.add(new JsonModel.Exchange(each.request(), "QUEUED")));
        all.add(new JsonModel.Exchange(
                List.of("EXEC"),
                batch.stream().map(JsonModel.Exchange::reply).collect(Collectors.joining(" ", "[", "]"))));
        return all;
    }

    static void check(RespSocket client, List<JsonModel.Exchange> batch) throws IOException {
        List<String> replies =
                client.askAll(batch.stream().map(JsonModel.Exchange::request).toList());
        for (int i = 0; i < batch.size(); i++) {
            assertThat(replies.get(i))
                    .as("%.300s", batch.get(i).request())
                    .isEqualTo(batch.get(i).reply());
        }
    }

    static String numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).collect(Collectors.joining(",", "[", "]"));
    }

    @Test
    void commandsAnswerAsInTheTranscript() throws IOException {
        checkTranscript(client, "");
    }

    @Test
    void randomCommandsAnswerAsTheModelDoes() throws IOException {
        JsonModel model = new JsonModel("doc", seed());
        check(client, List.of(model.restart()));
        checkRandomCommands(client, model, Integer.getInteger("ringtail.json.commands", 1500));
    }

    @Test
    void aRootOfAnySizeReplacesOneOfAnyOther() throws IOException {
        for (int size : new int[] {384, 385, 767, 768, 1151, 1152, 769, 766, 2, 1151, 2049, 1000, 384}) {
            String text =
                    IntStream.range(0, size - 2).mapToObj(i -> "" + i % 7).collect(Collectors.joining("", "\"", "\""));
            assertThat(client.ask("JSON.SET doc $ " + text)).isEqualTo("OK");
            assertThat(client.ask("JSON.GET doc")).isEqualTo('"' + text + '"');
        }
    }

    @Test
    void insertionsThatKeepHalvingOneGapStayInOrderAndShort() throws IOException {
        // Elements of this size have an entry each, with a position.
        List<String> expected = new ArrayList<>(Collections.nCopies(40, '"' + "x".repeat(100) + '"'));
        client.ask("JSON.SET doc $ {\"a\":[" + String.join(",", expected) + "]}");
        List<List<String>> insertions = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            expected.add(20 + i / 2, "[" + i + "]");
            insertions.add(List.of("JSON.ARRINSERT", "doc", "a", String.valueOf(20 + i / 2), "[" + i + "]"));
        }
        client.askAll(insertions);
        assertThat(client.ask("JSON.GET doc a")).isEqualTo("\"[" + String.join(",", expected) + "]\"");
        assertThat(Long.parseLong(client.ask("JSON.DEBUG MEMORY doc").substring(1)))
                .isLessThan(100_000);
    }

    @Test
    void aChangeOfALargeDocumentLogsLittle() throws IOException {
        String item = "{\"n\":0,\"text\":\"" + "x".repeat(200) + "\"}";
        client.ask("JSON.SET doc $ {\"items\":[" + String.join(",", Collections.nCopies(6000, item)) + "]}");
        // This waits until the spill of the long command is in the store.
        assertThat(client.ask("JSON.GET doc $.items[5000].n")).isEqualTo("\"[0]\"");
        long before = node.store(0).statistics().logBytesWritten();
        assertThat(client.ask("JSON.NUMINCRBY doc $.items[5000].n 1")).isEqualTo("\"[1]\"");
        assertThat(node.store(0).statistics().logBytesWritten() - before).isBetween(1L, 1000L);
        assertThat(client.ask("JSON.ARRLEN doc $.items[?(@.n==1)]")).isEqualTo("[nil]");
    }

    @Test
    void anArrayOfNumbersTakesLittleMoreThanItsTextAndIsChangedInPlace() throws IOException {
        String text = numbers(100_000);
        client.ask("JSON.SET doc $ " + text);
        assertThat(client.ask("JSON.GET doc")).isEqualTo('"' + text + '"');
        assertThat(Long.parseLong(client.ask("MEMORY USAGE doc").substring(1))).isLessThan(text.length() * 5L / 4);
        for (String change :
                List.of("NUMINCRBY doc [500] 1", "ARRINSERT doc . 50000 7", "DEL doc [70000]", "ARRAPPEND doc . 1")) {
            long before = node.store(0).statistics().logBytesWritten();
            assertThat(client.ask("JSON." + change)).doesNotStartWith("-");
            assertThat(node.store(0).statistics().logBytesWritten() - before)
                    .as(change)
                    .isBetween(1L, 3000L);
        }
        assertThat(client.ask("JSON.DEL doc $[1:99999]")).isEqualTo(":99998");
        assertThat(client.ask("JSON.GET doc")).isEqualTo("\"[0,99999,1]\"");
    }

    @Test
    void removedContainersLeaveNoEntries() throws IOException {
        String large = "{\"a\":[" + numbers(700) + "," + numbers(700) + "]}";
        for (String removal : List.of(
                "DEL doc x",
                "SET doc x 1",
                "CLEAR doc x",
                "MERGE doc x {\"a\":null}",
                "ARRTRIM doc x.a 9 9",
                "SET doc $ 1",
                "MERGE doc $ 1")) {
            client.ask("JSON.SET doc $ {\"y\":0,\"x\":" + large + "}");
            assertThat(client.ask("JSON." + removal)).doesNotStartWith("-");
            assertThat(client.ask("MEMORY USAGE doc")).as(removal).matches(":\\d{1,3}");
        }
    }

    @Test
    void depthSizeAndCostAreBounded() throws IOException {
        assertThat(client.ask("JSON.SET doc $ " + "[".repeat(128) + "]".repeat(128)))
                .isEqualTo("OK");
        assertThat(client.ask("JSON.SET doc $ " + "[".repeat(100_000))).startsWith("-ERR recursion limit");
        assertThat(client.ask("JSON.ARRAPPEND doc $" + "[0]".repeat(127) + " []"))
                .startsWith("-ERR recursion limit");
        assertThat(client.ask("JSON.ARRAPPEND doc $" + "[0]".repeat(127) + " 1"))
                .isEqualTo("[:1]");
        assertThat(client.ask("JSON.TYPE doc $" + "..*".repeat(9))).startsWith("-ERR the values that this command sel");
        assertThat(client.ask("JSON.GET doc $" + "..*".repeat(9))).startsWith("-ERR the JSON text takes more than");
        assertThat(client.ask("JSON.GET doc $" + "..[?@==1&&$".repeat(15) + "]".repeat(15)))
                .startsWith("-ERR the path and its filters go more than 512");
        assertThat(client.ask("JSON.GET doc $" + "[?@".repeat(17))).startsWith("-ERR the path nests more than 16");
        assertThat(client.ask("JSON.SET doc $ {\"" + "n".repeat(70_000) + "\":1}"))
                .contains("member is too long");
        assertThat(client.ask("JSON.SET doc $ \"\u00ff\"")).isEqualTo("-ERR invalid JSON: the text is not UTF-8");

        client.ask("JSON.SET doc $ [\"" + "x".repeat(600_000) + "\"]");
        assertThat(client.ask("JSON.STRLEN doc $[?(@=~'^[a-z]{1000}')]")).isEqualTo("[:600000]");
        assertThat(client.ask("JSON.SET doc $ 0." + "37".repeat(100_000))).isEqualTo("OK");
        assertThat(client.ask("JSON.GET doc")).isEqualTo("\"0.37373737373737376\"");

        client.ask("JSON.SET doc $ " + numbers(1000));
        assertThat(client.ask("JSON.SET doc $[*] \"" + "x".repeat(10_000) + '"'))
                .startsWith("-ERR the values that this command writes");
        assertThat(client.ask("JSON.GET doc")).isEqualTo('"' + numbers(1000) + '"');
    }

    @Test
    void commandsForAnyTypeWork() throws IOException {
        client.ask("JSON.SET doc $ {\"z\":1.5,\"a\":" + numbers(700) + "}");
        client.ask("JSON.ARRINSERT doc a 5 {}");
        ModuleTypeChecks.check(client, "doc", CollectionType.JSON, "JSON.GET %s $..*");
        client.ask("COPY doc copy");
        assertThat(client.ask("JSON.ARRAPPEND copy a " + numbers(700))).isEqualTo(":702");
        assertThat(client.ask("JSON.GET copy $.a[-2,5]")).isEqualTo("\"[699,{}]\"");
    }

    @Test
    void scriptsNotificationsAndPermissionsKnowTheType() throws IOException {
        client.ask("CONFIG SET notify-keyspace-events Kd");
        try (RespSocket other = new RespSocket(node.port(0))) {
            other.ask("SUBSCRIBE __keyspace@0__:doc");
            String script = "redis.call('json.set', KEYS[1], '$', '[1]') redis.call('json.del', KEYS[1], '$.none') "
                    + "redis.call('json.arrappend', KEYS[1], '$', 2) return redis.call('json.get', KEYS[1])";
            assertThat(client.ask(List.of("EVAL", script, "1", "doc"))).isEqualTo("\"[1,2]\"");
            assertThat(other.read()).endsWith("\"json.set\"]");
            assertThat(other.read()).endsWith("\"json.arrappend\"]");
            client.ask("JSON.FORGET doc $[*]");
            client.ask("JSON.SET doc $ 2 NX");
            client.ask("JSON.NUMPOWBY doc $ 2");
            for (String event : List.of("json.del", "json.set", "json.numpowby")) {
                assertThat(other.read()).endsWith('"' + event + "\"]");
            }
        }
        client.ask(List.of("CONFIG", "SET", "notify-keyspace-events", ""));
        client.ask("ACL SETUSER reader on nopass ~doc +@json -@write");
        assertThat(client.ask("ACL DRYRUN reader JSON.GET doc")).isEqualTo("OK");
        assertThat(client.ask("ACL DRYRUN reader JSON.MGET doc $")).isEqualTo("OK");
        assertThat(client.ask("ACL DRYRUN reader JSON.DEBUG MEMORY other")).contains("no permissions");
        assertThat(client.ask("ACL DRYRUN reader JSON.DEL doc")).contains("no permissions");
    }

    @Test
    void documentsAreImportedAndExportedInTheFormOfRedis() throws IOException {
        // Type 7, the id of ReJSON-RL in version 3, and one string. A checksum of 0 is not checked.
        String value = new String(HexFormat.of().parseHex("8145e25238df912c030507"), ISO_8859_1) + "{\"a\":1}\0";
        String commands = "*4\r\n$14\r\nJSON.NUMINCRBY\r\n$3\r\ndoc\r\n$3\r\n$.a\r\n$1\r\n2\r\n";
        Path file = directory.resolve("json.aof");
        Files.writeString(file, "REDIS0010\u00fe\0\7\3doc" + value + '\u00ff' + "\0".repeat(8) + commands, ISO_8859_1);
        ToolRun run = ToolRun.of("import", file, "-p", node.port(0));
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(client.ask("JSON.GET doc")).isEqualTo("\"{\"a\":3}\"");

        Path exported = directory.resolve("json.rdb");
        run = ToolRun.of("export", exported, "-p", node.port(0));
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(Files.readString(exported, ISO_8859_1)).contains("\7\3doc" + value.replace(":1", ":3"));
    }
}
