package io.ringtail.server.command;

import static io.ringtail.server.command.Clients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Quotas of keyspaces and limits of users, on three nodes. Each test has prefixes and users of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class QuotaTest {
    private static final String VALUE = "v".repeat(1000);
    private static final String FULL = "-ERR max number of clients reached for this user (maxclients)";

    private final Clients clients = new Clients();
    private LocalCluster three;
    private RespSocket admin;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        three = LocalCluster.start(
                directory,
                3,
                "write-timeout",
                "30000",
                "read-timeout",
                "30000",
                "peer-timeout",
                "30000",
                "metrics-port",
                "auto");
        admin = clients.open(three.port(0), "RT.CONSISTENCY WRITE ALL");
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        three.close();
    }

    private static void run(RespSocket at, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(at.ask(command)).as(command).doesNotStartWith("-");
        }
    }

    /** Runs a command for each number from 1 on, in place of {@code #}. */
    private static void each(RespSocket at, int count, String command) throws IOException {
        assertThat(at.askAll(IntStream.rangeClosed(1, count)
                        .mapToObj(i -> List.of(command.replace("#", "" + i).split(" ", -1)))
                        .toList()))
                .noneMatch(reply -> reply.startsWith("-"));
    }

    private long used(int node, String prefix) {
        return three.server(node).services().quotas().uses().stream()
                .filter(use -> use.prefix().equals(prefix))
                .mapToLong(use -> use.bytes())
                .sum();
    }

    /** Sets a quota of 1000 bytes on a keyspace that has more, and waits until all nodes refuse. */
    private void exceed(String prefix) throws IOException {
        run(admin, "SET " + prefix + "big " + VALUE, "RT.KEYSPACE SET " + prefix + " quota 1k");
        for (int node = 0; node < 3; node++) {
            await(clients.open(three.port(node)), "SETNX " + prefix + "big v", "-OOM");
        }
    }

    private String screen() throws IOException {
        String reply = admin.ask("RT.STATUS");
        return StatusScreen.of(Status.parse(reply.substring(reply.indexOf('{'), reply.lastIndexOf('}') + 1)));
    }

    private String metrics() throws IOException {
        int port = three.server(0).webPort(Settings.METRICS_PORT);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(Patience.MILLIS);
            socket.getOutputStream().write(Topic.bytes("GET /metrics HTTP/1.1\r\nHost: localhost:1\r\n\r\n"));
            return Topic.text(socket.getInputStream().readAllBytes());
        }
    }

    @Test
    void onlyWritesThatAddToTheKeyspaceAreRefused() throws IOException {
        run(admin, "RPUSH a:list 1 2 3", "HSET a:hash f v g v", "SET a:text v", "SADD a:set m", "SET outside v");
        run(admin, "RT.KEYSPACE SET a:own: quorum strict");
        exceed("a:");
        for (String adding : List.of(
                "SET a:k v",
                "INCR a:n",
                "HSET a:hash h v",
                "MSET other v a:k v",
                "COPY outside a:k",
                "RENAME outside a:k",
                "SUNIONSTORE a:k a:set",
                "SORT a:list STORE a:k",
                "JSON.SET a:k $ 1",
                "BF.ADD a:k x",
                "XADD a:k * f v",
                "RT.TRACE SET a:k v")) {
            assertThat(admin.ask(adding))
                    .as(adding)
                    .isEqualTo("-OOM the keyspace 'a:' is over its quota of 1000 bytes");
        }
        run(
                admin,
                "GET a:big",
                "SET a:own:k v",
                "SET other v",
                "EXPIRE a:text 9999",
                "HEXPIRE a:hash 9999 FIELDS 1 f",
                "HDEL a:hash g",
                "LPOP a:list",
                "SORT a:list",
                "LMOVE a:list list LEFT LEFT",
                "COPY a:text copy",
                "SUNIONSTORE union a:set",
                "RENAME a:text a:renamed",
                "DEL a:set");

        run(admin, "DEL a:big a:hash a:list");
        for (int node = 0; node < 3; node++) {
            await(clients.open(three.port(node)), "SET a:k v", "OK");
        }
    }

    @Test
    void knownConsumersDrainAStreamButNamesAddNothing() throws IOException {
        run(admin, "XADD n:s 1 f v", "XGROUP CREATE n:s g 0", "SADD n:set a b", "SADD n:other c");
        run(admin, "XGROUP CREATECONSUMER n:s g known", "XGROUP CREATECONSUMER n:s g " + VALUE);
        exceed("n:");
        for (String adding : List.of(
                "XREADGROUP GROUP g new STREAMS n:s >",
                "XREADGROUP GROUP g new BLOCK 0 STREAMS n:s >",
                "XREADGROUP GROUP g " + VALUE + " STREAMS n:s >",
                "RENAME n:set n:" + VALUE,
                "SMOVE n:set n:new a")) {
            assertThat(admin.ask(adding)).as(adding).startsWith("-OOM the keyspace 'n:'");
        }
        assertThat(admin.ask("XREADGROUP GROUP g known STREAMS n:s >")).contains("1-0");
        assertThat(admin.ask("XACK n:s g 1")).isEqualTo(":1");
        assertThat(admin.ask("SMOVE n:set n:other a")).isEqualTo(":1");
    }

    @Test
    void aClientThatHasWaitedAndAFeedAddNothing() throws IOException {
        run(admin, "RT.FEED CREATE w PREFIX fed: STREAM w:feed");
        RespSocket waiting = clients.open(three.port(three.leaderOf("{w}")));
        waiting.send("BLMOVE {w} w:{w} LEFT LEFT 0");
        await(clients.open(waiting.port()), "INFO clients", "blocked_clients:1");
        exceed("w:");
        run(admin, "RPUSH {w} v", "SET fed:1 v");
        assertThat(waiting.read()).startsWith("-OOM the keyspace 'w:'");
        assertThat(admin.ask("LLEN {w}")).isEqualTo(":1");
        await(admin, "RT.FEED LIST", "over its quota");
        run(admin, "RT.KEYSPACE SET w: quota 0");
        await(admin, "XRANGE w:feed - +", "fed:1");
        run(admin, "RT.FEED DROP w");
    }

    @Test
    void transactionsAndScriptsAreRefusedWhole() throws IOException {
        RespSocket early = clients.open(three.port(1), "MULTI", "SET free v", "SET t:k v");
        exceed("t:");
        assertThat(early.ask("EXEC")).startsWith("-EXECABORT").contains("OOM the keyspace 't:'");
        run(early, "MULTI", "SET free v");
        assertThat(early.ask("SET t:k v")).startsWith("-OOM");
        assertThat(early.ask("EXEC")).startsWith("-EXECABORT");

        String script = "redis.call('SET',KEYS[1],1);redis.pcall('SET',KEYS[2],1)";
        assertThat(early.ask("EVAL " + script + " 2 free t:k")).startsWith("-OOM the keyspace 't:'");
        assertThat(early.ask("EXISTS free t:k")).isEqualTo(":0");
        run(early, "EVAL redis.call('SET',KEYS[1],redis.call('GET',KEYS[2])) 2 free t:big");

        run(admin, "RT.KEYSPACE SET t: quota 0", "SET t:k v");
    }

    @Test
    void keysAndFieldsThatExpireMakeRoom() throws IOException {
        // A hash of so many fields has a record for each.
        each(admin, 600, "HSET e:hash f# v");
        exceed("e:");
        String fields = IntStream.rangeClosed(2, 600).mapToObj(i -> " f" + i).collect(Collectors.joining());
        run(admin, "PEXPIRE e:big 1", "HPEXPIRE e:hash 700 FIELDS 599" + fields);
        await(admin, "SET e:k v", "OK");
    }

    @Test
    void hostileNamesAreShownAsText() throws IOException {
        String name = "x\033\",db9:keys=1,expires=1";
        String escaped = "x\\x1b\\x22\\x2cdb9:keys\\x3d1\\x2cexpires\\x3d1";
        exceed(name);
        run(admin, "ACL SETUSER " + name + " on nopass maxclients=1");
        clients.open(three.port(0), "AUTH " + name + " any");

        assertThat(admin.ask("SET " + name + " v")).contains("'" + escaped + "'");
        assertThat(admin.ask("INFO quotas"))
                .contains(":prefix=" + escaped + ",used=10", ":name=" + escaped + ",clients=1,maxclients=1,");
        assertThat(screen())
                .containsPattern("Keyspace x\\\\x1b.* over its quota of 1,000 B")
                .containsPattern("\nx\\\\x1b.* 1.\\d KiB +1,000 B")
                .containsPattern("User x\\\\x1b.* is at its maxclients")
                .doesNotContain("\033");
        String label = "=\"" + escaped.replace("\\", "\\\\") + "\"} ";
        assertThat(metrics())
                .contains("quota_bytes{keyspace" + label + "1000\n", "user_clients{user" + label + "1\n")
                .doesNotContain("db=\"9\"");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void oneCopyCountsAlsoWhileANodeIsDown() throws IOException {
        each(admin, 100, "SET d:# " + VALUE);
        run(admin, "RT.KEYSPACE SET d: quota 90k");
        three.await("the size", () -> IntStream.range(0, 3).allMatch(node -> used(node, "d:") > 100_000));
        long before = used(0, "d:");
        assertThat(before).isLessThan(110_000);

        three.stop(2);
        three.await("the other nodes", () -> three.node(0).liveness().downCount() == 1);
        RespSocket client = clients.open(three.port(0));
        await(client, "DEL d:1", ":");
        three.await("a new size", () -> used(0, "d:") < before);
        assertThat(used(0, "d:")).isGreaterThan(before - 1100);
        assertThat(client.ask("SET d:k v")).startsWith("-OOM");
        for (int i = 2; i <= 20; i++) {
            await(client, "DEL d:" + i, ":");
        }
        await(client, "SET d:k v", "OK");
    }

    @Test
    void limitsAreRulesOfAUser() throws IOException {
        run(admin, "ACL SETUSER ruled MaxRate=7 maxclients=3", "ACL SETUSER ruled on");
        RespSocket other = clients.open(three.port(2));
        assertThat(other.ask("ACL LIST")).containsPattern("user ruled on .*-@all maxclients=3 maxrate=7");
        assertThat(other.ask("ACL GETUSER ruled")).contains("maxclients", "maxrate");
        for (String wrong : List.of("maxrate=", "maxrate=-1", "maxclients=1k", "maxrate=4294967297", "(maxrate=1)")) {
            assertThat(admin.ask("ACL SETUSER ruled " + wrong)).startsWith("-ERR Error in ACL SETUSER modifier");
        }
        run(admin, "ACL SETUSER ruled maxrate=0");
        assertThat(other.ask("ACL GETUSER ruled")).contains("maxclients").doesNotContain("maxrate");
        run(admin, "ACL SETUSER ruled reset");
        assertThat(other.ask("ACL GETUSER ruled")).doesNotContain("max");
    }

    @Test
    void loginsBeyondMaxclientsAreRefusedAtEachNode() throws IOException {
        run(admin, "ACL SETUSER two on >pw +@all");
        RespSocket first = clients.open(three.port(1), "AUTH two pw");
        run(admin, "ACL SETUSER two maxclients=2");
        RespSocket second = clients.open(three.port(1), "HELLO 2 AUTH two pw", "AUTH two pw");
        RespSocket third = clients.open(three.port(1));
        assertThat(third.ask("AUTH two pw")).isEqualTo(FULL);
        assertThat(third.ask("HELLO 2 AUTH two pw")).isEqualTo(FULL);
        assertThat(third.ask("AUTH two wrong")).startsWith("-WRONGPASS");
        assertThat(third.ask("ACL WHOAMI")).contains("default");
        clients.open(three.port(2), "AUTH two pw");

        run(second, "RESET");
        run(third, "AUTH two pw");
        first.close();
        await(second, "AUTH two pw", "OK");
    }

    @Test
    void connectionsOfAUserShareItsRateAndGetNoErrors() throws IOException {
        int rate = 200;
        int count = 1000;
        run(admin, "ACL SETUSER slow on nopass ~* +@all");
        List<RespSocket> flood = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            flood.add(clients.open(three.port(0), "AUTH slow any"));
        }
        long startNanos = System.nanoTime();
        run(admin, "ACL SETUSER slow maxrate=" + rate);
        for (int i = 0; i < flood.size(); i++) {
            flood.get(i).send(("MULTI\r\nINCR r:" + i + "\r\nEXEC\r\n").repeat(count) + "PING");
        }
        int done = 0;
        for (int i = 0; i < flood.size(); i++) {
            expectTransactions(flood.get(i), 1, 20);
        }
        for (int i = 0; i < flood.size(); i++) {
            done += 3 * Integer.parseInt(admin.ask("INCRBY r:" + i + " 0").substring(1));
        }
        // A slow machine only raises this bound.
        long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        assertThat((long) done).isLessThanOrEqualTo(rate + rate * (millis + 1) / 1000);

        run(admin, "ACL SETUSER slow maxrate=1");
        await(admin, "RT.STATUS", "User slow is at its maxrate");
        run(admin, "ACL SETUSER slow maxrate=0");
        for (RespSocket each : flood) {
            expectTransactions(each, 21, count);
            assertThat(each.read()).isEqualTo("PONG");
        }
    }

    private static void expectTransactions(RespSocket at, int first, int last) throws IOException {
        for (int i = first; i <= last; i++) {
            assertThat(List.of(at.read(), at.read(), at.read())).containsExactly("OK", "QUEUED", "[:" + i + "]");
        }
    }

    @Test
    void limitsOutlastARestartAndTheSettingsLetAnOperatorBackIn(@TempDir Path directory) throws IOException {
        try (LocalCluster alone = LocalCluster.start(directory, 1, "keyspace", "k: quota 1k")) {
            RespSocket first = clients.open(alone.port(0), "SET k:big " + VALUE, "ACL SETUSER default maxclients=1");
            RespSocket second = clients.open(alone.port(0));
            assertThat(second.ask("PING")).isEqualTo(FULL);
            assertThat(second.ask("HELLO")).isEqualTo(FULL);
            first.close();
            await(second, "PING", "PONG");
        }
        Path users = Files.writeString(directory.resolve("acl"), "user rescue on >pw ~* +@all maxrate=99999");
        try (LocalCluster alone = LocalCluster.start(directory, 1, "aclfile", users.toString())) {
            RespSocket first = clients.open(alone.port(0));
            await(first, "SETNX k:big v", "-OOM");
            RespSocket second = clients.open(alone.port(0));
            assertThat(second.ask("PING")).isEqualTo(FULL);
            run(second, "AUTH rescue pw", "ACL SETUSER default maxclients=0 maxrate=1");

            // The logins of other users take no tokens of the default user, so they never wait.
            for (int i = 0; i < 3; i++) {
                clients.open(alone.port(0), "AUTH rescue pw");
            }
            assertThat(second.ask("INFO quotas")).contains("maxrate=1,waits=0", "maxrate=99999,");
        }
    }
}
