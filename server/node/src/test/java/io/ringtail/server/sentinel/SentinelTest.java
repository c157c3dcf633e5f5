package io.ringtail.server.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.config.Settings;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;

/** Three nodes with a password, as the clients of Sentinels and the probes of balancers see them. */
class SentinelTest {
    private static final String PASSWORD = "a password";
    private static final DefaultJedisClientConfig LOGIN = DefaultJedisClientConfig.builder()
            .password(PASSWORD)
            .timeoutMillis(Patience.MILLIS)
            .build();

    @TempDir
    Path directory;

    private LocalCluster cluster;

    private void start(String peerTimeoutMillis) throws IOException {
        cluster = LocalCluster.start(
                directory,
                3,
                "partitions",
                "16",
                "warm-up-max",
                "0",
                "peer-timeout",
                peerTimeoutMillis,
                "requirepass",
                PASSWORD,
                "sentinel-port",
                "auto",
                "sentinel-master-name",
                "mymaster other",
                "metrics-port",
                "auto");
    }

    private void endStart() {
        for (int node = 0; node < 3; node++) {
            cluster.server(node).services().ready().set(true);
        }
        await().atMost(Patience.LIMIT)
                .ignoreExceptions()
                .until(() -> IntStream.range(0, 3)
                        .allMatch(node ->
                                ask(node, "SENTINEL", "CKQUORUM", "mymaster").startsWith("OK 3")
                                        && named(node) == named(0)
                                        && probe(node, "/readyz").startsWith("200")));
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    private int sentinelPort(int node) {
        return cluster.server(node).webPort(Settings.SENTINEL_PORT);
    }

    private String ask(int node, String... command) {
        try (WireClient wire = new WireClient("127.0.0.1", sentinelPort(node))) {
            return wire.text(command);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The node that a Sentinel names. */
    private int named(int by) {
        try (Jedis sentinel = new Jedis("127.0.0.1", sentinelPort(by), Patience.MILLIS)) {
            String port = sentinel.sentinelGetMasterAddrByName("mymaster").get(1);
            return IntStream.range(0, 3)
                    .filter(node -> port.equals("" + cluster.port(node)))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private String probe(int node, String path) {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), cluster.server(node).webPort(Settings.METRICS_PORT))) {
            socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\nHost: pod\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8).substring("HTTP/1.1 ".length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Readiness follows the links a moment later than clients are sent away. */
    private void awaitReadiness(int node, String status, String... reasons) {
        await().atMost(Patience.LIMIT)
                .until(
                        () -> probe(node, "/readyz"),
                        answer ->
                                answer.startsWith(status) && Stream.of(reasons).allMatch(answer::contains));
    }

    @Test
    @SuppressWarnings("deprecation") // most applications use this pool
    void jedisAndLettuceFollowWhenTheirNodeStepsBackAndWhenItStops() throws Exception {
        start("30000");
        // With a short timeout, a node may take a slow member for lost, and end its start by itself.
        for (int node = 0; node < 3; node++) {
            assertThat(probe(node, "/readyz")).startsWith("503");
        }
        endStart();
        Set<HostAndPort> sentinels = IntStream.range(0, 3)
                .mapToObj(node -> new HostAndPort("127.0.0.1", sentinelPort(node)))
                .collect(Collectors.toSet());
        RedisURI.Builder uri =
                RedisURI.builder().withSentinelMasterId("mymaster").withPassword(PASSWORD.toCharArray());
        sentinels.forEach(each -> uri.withSentinel(each.getHost(), each.getPort(), PASSWORD));
        int first = named(0);
        try (JedisSentinelPool pool = new JedisSentinelPool(
                        "mymaster",
                        sentinels,
                        LOGIN,
                        DefaultJedisClientConfig.builder().build());
                Jedis operator = new Jedis(new HostAndPort("127.0.0.1", sentinelPort((first + 1) % 3)), LOGIN)) {
            assertThat(pool.getCurrentHostMaster().getPort()).isEqualTo(cluster.port(first));
            assertThat(operator.sentinelSentinels("mymaster")).hasSize(2);
            assertThat(operator.sentinelMasters())
                    .extracting(master -> master.get("port"))
                    .doesNotHaveDuplicates();
            assertThat(ask(0, "SENTINEL", "FAILOVER", "mymaster")).contains("NOAUTH");
            assertThat(ask(0, "AUTH", "wrong")).contains("WRONGPASS");
            assertThat(ask(0, "GET", "key")).contains("unknown command");
            takesTheFirstCommandsOfLibraries();

            assertThat(operator.sentinelFailover("mymaster")).isEqualTo("OK");
            await().atMost(Patience.LIMIT)
                    .until(() -> IntStream.range(0, 3)
                            .allMatch(node -> named(node) != first
                                    && cluster.port(named(node))
                                            == pool.getCurrentHostMaster().getPort()));

            int second = named(0);
            try (RedisClient lettuce = RedisClient.create(uri.build());
                    var connection = lettuce.connect()) {
                connection.sync().set("key", "value");
                cluster.stop(second);
                await().atMost(Patience.LIMIT)
                        .ignoreExceptions()
                        .until(() -> "value".equals(connection.sync().get("key")));
            }
            await().atMost(Patience.LIMIT)
                    .until(() -> pool.getCurrentHostMaster().getPort() != cluster.port(second));
            awaitReadiness(first, "200");
            stillCountsTheStoppedSentinel(first);
        }
    }

    private void takesTheFirstCommandsOfLibraries() throws IOException {
        try (WireClient wire = new WireClient("127.0.0.1", sentinelPort(0));
                WireClient other = new WireClient("127.0.0.1", sentinelPort(0))) {
            assertThat(wire.text("HELLO", "3", "SETNAME", "app")).contains("sentinel");
            for (String command : List.of(
                    "TRACKING ON OPTIN",
                    "CACHING YES",
                    "NO-EVICT ON",
                    "NO-TOUCH ON",
                    "SETINFO LIB-NAME rueidis",
                    "TRACKING on BCAST PREFIX a NOLOOP")) {
                assertThat(wire.text(("CLIENT " + command).split(" ", -1)))
                        .as(command)
                        .isEqualTo("OK");
            }
            assertThat(wire.text("CLIENT", "TRACKINGINFO")).contains("bcast", "noloop");
            assertThat(wire.text("CLIENT", "INFO")).contains("name=app", "lib-name=rueidis", "resp=3");
            assertThat(wire.text("CLIENT", "TRACKING", "MAYBE")).contains("syntax error");
            assertThat(wire.text("CLIENT", "SETNAME", "a id=1")).contains("cannot contain spaces");
            assertThat(wire.text("CLIENT", "SETNAME")).contains("wrong number of arguments");
            wire.add("CLIENT", "REPLY", "SKIP").add("PING", "skipped");
            assertThat(wire.text("ACL", "WHOAMI")).isEqualTo("default");

            String id = other.text("CLIENT", "ID").replaceAll("\\D", "");
            assertThat(wire.text("CLIENT", "LIST")).contains("NOAUTH");
            assertThat(wire.text("CLIENT", "KILL", "ID", id)).contains("NOAUTH");
            assertThat(wire.text("AUTH", PASSWORD)).isEqualTo("OK");
            assertThat(wire.text("CLIENT", "LIST", "ID", id))
                    .contains("id=" + id)
                    .doesNotContain("name=app");
            assertThat(wire.text("CLIENT", "KILL", "ID", id)).endsWith("1");
            assertThat(other.readToEnd(100)).isEmpty();
        }
    }

    /** redis-py with {@code min_other_sentinels} finds no master otherwise. */
    private void stillCountsTheStoppedSentinel(int node) {
        try (Jedis sentinel = new Jedis("127.0.0.1", sentinelPort(node), Patience.MILLIS)) {
            await().atMost(Patience.LIMIT)
                    .untilAsserted(() -> assertThat(sentinel.sentinelSentinels("mymaster"))
                            .extracting(each -> each.get("flags"))
                            .containsExactlyInAnyOrder("sentinel", "s_down,sentinel,disconnected"));
            assertThat(sentinel.sentinelMaster("mymaster")).containsEntry("num-other-sentinels", "2");
        }
    }

    @Test
    void nodeThatIsCutOffSendsItsClientsAwayAndIsNotReady() throws IOException {
        start("500");
        endStart();
        int cut = named(0);
        int other = (cut + 1) % 3;
        try (WireClient waiting = new WireClient("127.0.0.1", cluster.port(cut));
                WireClient subscriber = new WireClient("127.0.0.1", sentinelPort(other));
                WireClient balancer = new WireClient("127.0.0.1", cluster.port(other))) {
            assertThat(balancer.text("RT.READY")).isEqualTo("READY");
            assertThat(subscriber.text("HELLO", "3")).contains("sentinel");
            assertThat(subscriber.text("PSUBSCRIBE", "+switch-*")).contains("psubscribe");
            assertThat(waiting.text("AUTH", PASSWORD)).isEqualTo("OK");
            for (int node = 0; node < 3; node++) {
                if (node != cut) {
                    cluster.view(cut).faults().cut(cluster.node(node).selfId());
                    cluster.view(node).faults().cut(cluster.node(cut).selfId());
                }
            }
            // This write waits for the other nodes in vain. Its client is to see no error.
            waiting.add("INCR", "counter").flush();
            assertThat(WireClient.text(subscriber.receive()))
                    .contains("+switch-master", "mymaster 127.0.0.1 " + cluster.port(cut));
            assertThat(waiting.readToEnd(100)).isEmpty();
        }
        awaitReadiness(cut, "503", "too few replicas");
        assertThat(probe(cut, "/livez")).startsWith("200");
        awaitReadiness(other, "200");
        assertThat(probe(other, "/metrics")).startsWith("401");
        await().atMost(Patience.LIMIT)
                .untilAsserted(
                        () -> assertThatThrownBy(() -> ask(cut, "PING")).isInstanceOf(UncheckedIOException.class));
    }
}
