package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Setting;
import io.ringtail.server.config.Settings;
import io.ringtail.server.process.Patience;
import io.ringtail.server.session.Topic;
import io.ringtail.server.status.Status;
import io.ringtail.server.status.StatusScreen;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Status, console and metrics of two nodes. {@code ./ringtail test console} tests the page in a browser. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MonitoringTest {
    private final Clients clients = new Clients();
    private LocalCluster cluster;
    private RespSocket client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = LocalCluster.start(directory, 2, "console-port", "auto", "metrics-port", "auto",
                "write-timeout", "30000", "read-timeout", "30000", "peer-timeout", "30000",
                "keyspace", "a\"b maxmemory 1gb maxmemory-policy allkeys-lru");
        client = clients.open(cluster.port(0), "SET big " + "v".repeat(50_000),
                "ACL SETUSER viewer on >a:b +rt.status", "ACL SETUSER scraper on >pw +info");
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        cluster.close();
    }

    private String http(Setting port, String request, String... headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.server(0).webPort(port))) {
            socket.setSoTimeout(Patience.MILLIS);
            String more = Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining());
            String host = more.contains("Host:") ? "" : "Host: localhost:1\r\n";
            socket.getOutputStream().write(Topic.bytes(request + " HTTP/1.1\r\n" + host + more + "\r\n"));
            return Topic.text(socket.getInputStream().readAllBytes()).substring("HTTP/1.1 ".length());
        }
    }

    private String console(String request, String... headers) throws IOException {
        return http(Settings.CONSOLE_PORT, request, headers);
    }

    private static String as(String pair) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(Topic.bytes(pair));
    }

    private String screen() throws IOException {
        return StatusScreen.of(Status.parse(console("GET /api/status").split("\r\n\r\n", 2)[1]));
    }

    @Test
    void aKeyThatIsHotAtAnotherNodeIsShownAsText() throws IOException {
        RespSocket other = clients.open(cluster.port(1));
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT).untilAsserted(() -> {
            other.askAll(IntStream.range(0, 600)
                    .mapToObj(i -> List.of("GET", i % 2 == 0 ? "hot\033[2J\u00ff" : "cold" + i))
                    .toList());
            assertThat(screen())
                    .containsPattern("HOT KEY.*\n\\Qhot\\x1b[2J\\xff\\E .*:" + cluster.port(1))
                    .containsPattern("BIG KEY.*\nbig .* 48.9 KiB +string");
        });
    }

    @Test
    void aUserMayDoWhatItsCommandsAllow() throws IOException {
        String own = "X-Ringtail-Console: 1";
        assertThat(console("GET /api/status", as("viewer:a:b"))).startsWith("200");
        assertThat(console("GET /api/status", as("viewer:a"))).startsWith("401");
        assertThat(console("GET /api/status", "Authorization: Basic %")).startsWith("401");
        assertThat(console("GET /api/status", as("scraper:pw"))).startsWith("403");
        assertThat(console("GET /metrics", as("scraper:pw"))).startsWith("200");
        assertThat(console("POST /api/pause", own, as("viewer:a:b"))).startsWith("403");
        assertThat(client.ask("ACL LOG 1")).contains("rt.transfers", "viewer");
        assertThat(console("POST /api/pause", own)).startsWith("200");
        assertThat(screen()).contains("paused");
        assertThat(console("POST /api/resume", own)).startsWith("200");

        client.ask("CONFIG SET requirepass secret");
        String anonymous = console("GET /metrics");
        client.ask(List.of("CONFIG", "SET", "requirepass", ""));
        assertThat(anonymous).startsWith("401").contains("WWW-Authenticate");
    }

    @Test
    void otherSitesAndOtherPathsGetNothing() throws IOException {
        assertThat(console("GET /")).startsWith("200").contains("Content-Security-Policy", "<title>");
        assertThat(console("GET /api/status", "Host: site.example")).startsWith("403");
        assertThat(console("POST /api/pause")).startsWith("403");
        assertThat(console("GET /api/pause")).startsWith("404");
        assertThat(console("GET /../web/metrics.txt")).startsWith("404");
        assertThat(console("GET / /")).startsWith("400");
        assertThat(http(Settings.METRICS_PORT, "GET /api/status")).startsWith("404");
    }

    @Test
    void everyMetricThatIsListedOrUsedIsThere() throws IOException {
        client.ask("NOSUCHCOMMAND");
        client.ask("FT.CREATE counted PREFIX 1 none: SCHEMA a TAG");
        String used = Files.readString(Path.of("../../packaging/monitoring/alerts.yml"))
                + Files.readString(Path.of("../../packaging/monitoring/dashboard.json"))
                + Files.readString(Path.of("../../server/operations/monitoring/src/main/resources/io/ringtail/server/web/metrics.txt"))
                        .replace("\n", " ringtail_");
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT).untilAsserted(() -> {
            String page = http(Settings.METRICS_PORT, "GET /metrics");
            Pattern.compile("ringtail_\\w+").matcher(used).results()
                    .forEach(name -> assertThat(page).containsPattern("\n" + name.group() + "[ {]"));
            assertThat(page).contains("\nringtail_members 2\n", "{keyspace=\"a\\\"b\"} 1073741824\n");
        });
    }

    @Test
    void onlyTheStatusNamesAnIndexAndCountsItsDocuments() throws IOException {
        RespSocket user = clients.open(cluster.port(1),
                "SELECT 3", "HSET doc:1 n 1", "HSET doc:2 n 2", "HSET doc:3 n x",
                "FT.CREATE <b>\u001b\n PREFIX 1 doc: SCHEMA n NUMERIC");
        Awaitility.await().pollInSameThread().atMost(Patience.LIMIT).untilAsserted(() ->
                assertThat(screen()).containsPattern("<b>\\\\x1b\\\\x0a +3 +100 % +2 +1 +\\d"));
        assertThat(user.ask("INFO search")).contains("search_indexer_stopped:0").doesNotContain("<b>", "doc");
        assertThat(http(Settings.METRICS_PORT, "GET /metrics")).doesNotContain("<b>");
    }

    @Test
    void aCommandThatWaitsEntersTheSlowLogWhenItIsAnswered() throws IOException {
        RespSocket waiter = clients.open(cluster.port(0), "CONFIG SET slowlog-log-slower-than 0 slowlog-max-len 99999");
        waiter.send("BLPOP queue 0");
        Clients.await(client, "INFO clients", "blocked_clients:1");
        assertThat(client.ask("SLOWLOG GET -1")).doesNotContain("BLPOP");
        client.ask("LPUSH queue job");
        assertThat(waiter.read()).contains("job");
        assertThat(client.ask("SLOWLOG GET -1")).containsOnlyOnce("BLPOP");
    }
}
