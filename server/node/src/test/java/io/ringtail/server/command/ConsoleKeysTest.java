package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.gson.Gson;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.process.Patience;
import io.ringtail.server.session.Topic;
import io.ringtail.server.status.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What the console of two nodes tells of keys: prefixes, disk use, slow commands, and the look at keys. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleKeysTest {
    private static final String ADMIN = "default";
    private static final String OWN_HEADER = "X-Ringtail-Console: 1\r\n";
    private static final int SHOP_KEYS = 700;

    private record Facts(String name, String id, String type, Long ttlMillis, Long bytes) {}

    private record Page(List<Facts> keys, String cursor) {}

    private record Preview(Facts key, Long length, String text, List<List<String>> rows, String note) {}

    private final Clients clients = new Clients();
    private LocalCluster cluster;
    private RespSocket client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(
                directory,
                2,
                "console-port auto metrics-port auto write-timeout 30000 read-timeout 30000 peer-timeout 30000"
                        .split(" ", -1));
        // Rules about databases are refused until the node has heard the version of the other member.
        Clients.await(
                clients.open(cluster.port(0)),
                "ACL SETUSER shop on >pw ~shop:* %W~inbox:* ~billing: db=0 +@read +rt.status",
                "OK");
        client = clients.open(
                cluster.port(0),
                "SET billing:1 private",
                "SET inbox:1 private",
                "ACL SETUSER viewer on >pw +rt.status",
                "ACL SETUSER strings on >pw ~* +scan +type +getrange");
        repeat(SHOP_KEYS, i -> "SET shop:" + i + " " + "v".repeat(100));
        clients.open(cluster.port(1), "SELECT 3", "SET shop:elsewhere private");
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        cluster.close();
    }

    private void repeat(int count, IntFunction<String> command) throws IOException {
        assertThat(client.askAll(IntStream.range(0, count)
                        .mapToObj(i -> List.of(command.apply(i).split(" ", -1)))
                        .toList()))
                .noneMatch(reply -> reply.startsWith("-"));
    }

    private String http(Setting port, String request, String headers) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), cluster.server(0).webPort(port))) {
            socket.setSoTimeout(Patience.MILLIS);
            socket.getOutputStream()
                    .write(Topic.bytes(request + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n"));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .substring("HTTP/1.1 ".length());
        }
    }

    private String get(String user, String path) throws IOException {
        String login = "Authorization: Basic " + Base64.getEncoder().encodeToString(Topic.bytes(user + ":pw"));
        return http(Settings.CONSOLE_PORT, "GET " + path, OWN_HEADER + login + "\r\n");
    }

    private <T> T json(String user, String path, Class<T> type) throws IOException {
        String response = get(user, path);
        assertThat(response).startsWith("200").contains("application/json");
        return new Gson().fromJson(response.split("\r\n\r\n", 2)[1], type);
    }

    private static String pathOf(String key) {
        return "/api/key?id=" + Base64.getUrlEncoder().withoutPadding().encodeToString(Topic.bytes(key));
    }

    private Preview preview(String key) throws IOException {
        return json(ADMIN, pathOf(key), Preview.class);
    }

    private List<Facts> allPages(String user, String pattern) throws IOException {
        List<Facts> keys = new ArrayList<>();
        String path = "/api/keys?pattern=" + URLEncoder.encode(pattern, StandardCharsets.UTF_8) + "&cursor=";
        String cursor = "0";
        do {
            Page page = json(user, path + cursor, Page.class);
            assertThat(page.keys()).hasSizeLessThanOrEqualTo(150);
            keys.addAll(page.keys());
            cursor = page.cursor();
        } while (!cursor.equals("0"));
        return keys;
    }

    private Status status(String user) throws IOException {
        return json(user, "/api/status", Status.class);
    }

    @Test
    void prefixesCountEachKeyOnceAndAreShownOnlyToWhoMayReadThem() throws IOException {
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT).untilAsserted(() -> {
            Status.Prefixes all = status(ADMIN).prefixes();
            assertThat(all.sampledPercent()).isEqualTo(100);
            assertThat(all.listed())
                    .extracting(Status.Prefix::database, Status.Prefix::name, Status.Prefix::keys)
                    .contains(tuple(0, "shop:", (long) SHOP_KEYS), tuple(3, "shop:", 1L), tuple(0, "billing:", 1L));
        });
        assertThat(status("shop").prefixes().listed()).singleElement().satisfies(only -> {
            assertThat(only.name()).isEqualTo("shop:");
            assertThat(only.bytes()).isBetween(100L * SHOP_KEYS, 200L * SHOP_KEYS);
        });
        assertThat(status("viewer").prefixes().listed()).isEmpty();
        assertThat(clients.open(cluster.port(1), "AUTH shop pw").ask("RT.STATUS"))
                .contains("\"name\":\"shop:\"")
                .doesNotContain("\"name\":\"billing:\"");
    }

    @Test
    void everyNodeHasAHistoryOfItsDiskUse() {
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT).untilAsserted(() -> {
            assertThat(status("viewer").nodes()).hasSize(2).allSatisfy(node -> {
                assertThat(node.seconds()).anyMatch(second -> second.diskBytes() > 100 * SHOP_KEYS);
                assertThat(node.minutes()).anyMatch(minute -> minute.diskBytes() > 100 * SHOP_KEYS);
            });
        });
    }

    @Test
    void slowCommandsOfAllNodesAreGroupedByName() throws IOException {
        for (int node = 0; node < 2; node++) {
            clients.open(
                    cluster.port(node),
                    "CONFIG SET slowlog-log-slower-than 0",
                    "SLOWLOG RESET",
                    "ECHO a",
                    "echo b",
                    "CLIENT id",
                    "CONFIG SET slowlog-log-slower-than -1");
        }
        assertThat(status("viewer").slowKinds())
                .allMatch(kind -> kind.longestMicros() <= kind.totalMicros())
                .extracting(Status.SlowKind::command, Status.SlowKind::count)
                .contains(tuple("echo", 4L), tuple("client|id", 2L));
    }

    @Test
    void pagesHaveEachKeyThatTheUserMayReadOnce() throws IOException {
        assertThat(allPages("shop", "*"))
                .allMatch(key -> key.type().equals("string") && key.ttlMillis() == -1 && key.bytes() >= 100)
                .extracting(Facts::name)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, SHOP_KEYS).mapToObj(i -> "shop:" + i).toList());
        assertThat(allPages("shop", "shop:69?")).hasSize(10);
        assertThat(allPages("shop", "shop:69")).hasSize(1);
        assertThat(allPages("shop", "shop:none")).isEmpty();
        assertThat(allPages("shop", "billing:1")).isEmpty();
        assertThat(json(ADMIN, "/api/keys?db=3", Page.class).keys())
                .extracting(Facts::name)
                .containsExactly("shop:elsewhere");
    }

    @Test
    void theRulesOnKeysDatabasesAndCommandsApply() throws IOException {
        assertThat(get("shop", pathOf("shop:1"))).startsWith("200");
        for (String key : List.of("billing:1", "billing:none", "inbox:1", "inbox:none")) {
            assertThat(get("shop", pathOf(key))).startsWith("403").contains("NOPERM");
        }
        assertThat(client.ask("ACL LOG 1")).contains("inbox:none", "shop", "name=http");
        assertThat(get("shop", "/api/keys?db=3")).startsWith("403").contains("database");
        assertThat(get("shop", pathOf("shop:elsewhere") + "&db=3")).startsWith("403");
        assertThat(get("viewer", "/api/keys")).startsWith("403").contains("scan");
        assertThat(get("nobody", "/api/keys")).startsWith("401");

        client.ask("HSET rules:hash field private");
        assertThat(get("strings", pathOf("rules:hash"))).startsWith("403").contains("hscan");
        assertThat(allPages("strings", "rules:*"))
                .extracting(Facts::type, Facts::ttlMillis, Facts::bytes)
                .containsExactly(tuple("hash", null, null));
    }

    @Test
    void onlyTheConsoleServesKeysAndOnlyForGoodRequests() throws IOException {
        for (String path : List.of("/api/keys", pathOf("shop:1"))) {
            assertThat(http(Settings.CONSOLE_PORT, "GET " + path, OWN_HEADER)).startsWith("200");
            assertThat(http(Settings.METRICS_PORT, "GET " + path, OWN_HEADER)).startsWith("404");
            assertThat(http(Settings.CONSOLE_PORT, "POST " + path, OWN_HEADER)).startsWith("404");
            assertThat(http(Settings.CONSOLE_PORT, "GET " + path, "")).startsWith("403");
        }
        for (String query : List.of("db=-1", "db=16", "db=x", "cursor=x", "pattern=%", "pattern=" + "a".repeat(513))) {
            assertThat(get(ADMIN, "/api/keys?" + query)).as(query).startsWith("400");
        }
        assertThat(get(ADMIN, "/api/key?id=*")).startsWith("400");
        assertThat(get(ADMIN, pathOf("none"))).startsWith("404");
    }

    @Test
    void oddNamesAndValuesStayText() throws IOException {
        client.ask(List.of("SET", "odd:<b>\"\r\n\0\377*\\", "<script>\033[2J\376", "EX", "5000"));
        client.ask(List.of("SET", "odd:" + "n".repeat(5000), "v"));
        client.ask(List.of("SET", "", "no name"));
        Facts odd = allPages(ADMIN, "odd:*\\x00\\xff\\x2a\\\\").getFirst();
        assertThat(odd.name()).isEqualTo("odd:<b>\"\\x0d\\x0a\\x00\\xff*\\\\");
        assertThat(odd.ttlMillis()).isBetween(1L, 5_000_000L);
        assertThat(json(ADMIN, "/api/key?id=" + odd.id(), Preview.class).text()).isEqualTo("<script>\\x1b[2J\\xfe");
        assertThat(get(ADMIN, "/api/key?id=" + odd.id())).doesNotContain("<");
        assertThat(allPages(ADMIN, "odd:n*"))
                .extracting(Facts::name, Facts::id)
                .containsExactly(tuple("odd:" + "n".repeat(252) + "...", null));
        assertThat(preview("").text()).isEqualTo("no name");
    }

    @Test
    void everyTypeShowsItsFirstElements() throws IOException {
        clients.open(
                cluster.port(0),
                "HSET type:hash f v",
                "SADD type:set m",
                "RPUSH type:list a b",
                "ZADD type:zset 2 b 1.5 a",
                "XADD type:stream 1-1 f v g w",
                "JSON.SET type:json $ {\"a\":1}",
                "BF.ADD type:bloom a");
        assertThat(preview("type:hash").rows()).containsExactly(List.of("f", "v"));
        assertThat(preview("type:set").rows()).containsExactly(List.of("m"));
        assertThat(preview("type:list").rows()).containsExactly(List.of("a"), List.of("b"));
        assertThat(preview("type:zset").rows()).containsExactly(List.of("a", "1.5"), List.of("b", "2"));
        assertThat(preview("type:stream").rows()).containsExactly(List.of("1-1", "f", "v"), List.of("1-1", "g", "w"));
        assertThat(preview("type:json").text()).isEqualTo("{\"a\":1}");
        assertThat(preview("type:bloom").note()).contains("nothing to show");
    }

    @Test
    void largeValuesAreCut() throws IOException {
        String wide = "w".repeat(100_000);
        client.ask("SET large:string " + wide);
        assertThat(preview("large:string"))
                .returns(100_000L, Preview::length)
                .returns("w".repeat(4096) + "...", Preview::text);

        repeat(300, i -> "HSET large:hash f" + i + " v");
        assertThat(preview("large:hash").rows()).hasSize(50).doesNotHaveDuplicates();

        repeat(20, i -> "RPUSH large:list " + wide);
        repeat(20, i -> "XADD large:stream 1-" + i + " f " + wide);
        repeat(20, i -> "HSET large:wide f" + i + " " + wide);
        for (String key : List.of("large:list", "large:stream", "large:wide")) {
            assertThat(preview(key).rows())
                    .as("the elements of %s in the first MiB", key)
                    .hasSize(11)
                    .allMatch(row -> row.getLast().equals("w".repeat(256) + "..."));
        }

        client.ask("RPUSH large:element " + wide.repeat(12));
        client.ask("JSON.SET large:json $ \"" + wide.repeat(12) + "\"");
        assertThat(preview("large:element").note()).contains("too large");
        assertThat(preview("large:json").note()).contains("too large");
    }
}
