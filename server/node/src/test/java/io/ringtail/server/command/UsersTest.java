package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users and secrets, as the clients of a cluster meet them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UsersTest {
    private static final int NODES = 3;

    private final Clients clients = new Clients();
    private LocalCluster cluster;
    private RespSocket admin;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        cluster = LocalCluster.start(data, NODES, "requirepass", "root", "write-timeout", "30000");
        admin = clients.open(cluster.port(0), "AUTH root", "ACL SETUSER app on >pw ~app:* &news +@all", "SET other 1");
    }

    @AfterAll
    void stop() throws IOException {
        clients.close();
        cluster.close();
    }

    private RespSocket as(String user, int node) throws IOException {
        return clients.open(cluster.port(node), "AUTH " + user + " pw");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void everyWayToRunACommandIsCheckedAtEveryNode(int node) throws IOException {
        RespSocket app = as("app", node);
        assertThat(app.ask("SET app:a 1")).isEqualTo("OK");
        assertThat(app.ask("RENAME app:a app:b")).isEqualTo("OK");
        for (String line : List.of("GET other", "RENAME app:b other", "RT.TRACE GET other", "PUBLISH other x")) {
            assertThat(app.ask(line)).as(line).startsWith("-NOPERM");
        }
        String script = "EVAL return(redis.call('incr','other')) 1 app:b";
        assertThat(app.ask(script)).contains("can't access");
        assertThat(app.ask("EVAL return(redis.acl_check_cmd('get','other')) 1 app:b")).isEqualTo("nil");
        assertThat(pipeline(app, List.of("MULTI", "INCR app:c", script, "EXEC")).getLast()).contains("can't access");
        // Commands that follow a forwarded one run beside the connection.
        List<String> lines = IntStream.range(0, 40).mapToObj(i -> "INCR " + (i % 4 < 3 ? "app:" : "no:") + i).toList();
        assertThat(pipeline(app, lines)).filteredOn(reply -> reply.startsWith("-NOPERM")).hasSize(10);
        assertThat(admin.ask("GET other")).isEqualTo("\"1\"");
    }

    private static List<String> pipeline(RespSocket client, List<String> lines) throws IOException {
        return client.askAll(lines.stream().map(line -> List.of(line.split(" ", -1))).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            +@all %R~r* %W~w*;           COPY r w;            COPY w r
            +@all %W~w*;                 SET w 1;             SET w 1 GET
            +@all %R~r* %W~w*;           ZUNIONSTORE w 1 r;   ZUNIONSTORE w 2 r w
            (+@all ~a) (+@all ~b);       GET b;               MGET a b
            +@read ~*;                   RT.GET k;            DEBUG OBJECT k
            +@all -@dangerous;           RT.NODES;            RT.TRANSFERS PAUSE
            +client -client|kill -psync; CLIENT ID;           CLIENT KILL ID 1
            +select|0;                   SELECT 0;            SELECT 1
            +sort ~k;                    SORT k BY nosort;    SORT k GET secret*
            +@all &a*;                   PSUBSCRIBE a*;       PSUBSCRIBE ab*
            """)
    void rulesAllowOneRequestAndDenyAnother(String rules, String allowed, String denied) throws IOException {
        assertThat(admin.ask("ACL SETUSER tried reset " + rules)).isEqualTo("OK");
        assertThat(admin.ask("ACL DRYRUN tried " + allowed)).isEqualTo("OK");
        assertThat(admin.ask("ACL DRYRUN tried " + denied)).contains("permissions");
    }

    @ParameterizedTest
    @ValueSource(strings = {"+nosuch", "-@nosuch", "%~a", "(", "(~a) +get)", "~a b", "#00", "<hidden", "(>hidden)"})
    void aWrongRuleChangesNothingAndShowsNoPassword(String rule) throws IOException {
        assertThat(admin.ask(List.of("ACL", "SETUSER", "wrong", "on", rule)))
                .startsWith("-ERR").doesNotContain("hidden", "internal");
        assertThat(admin.ask("ACL GETUSER wrong")).isEqualTo("nil");
    }

    @Test
    void aChangeReachesWhatIsQueuedWaitingAndSubscribedAtOtherNodes() throws IOException {
        admin.ask("ACL SETUSER brief on >pw ~* &* +@all");
        RespSocket queued = clients.open(cluster.port(1), "AUTH brief pw", "MULTI", "DEL other");
        RespSocket subscribed = clients.open(cluster.port(2), "AUTH brief pw", "SUBSCRIBE news");
        RespSocket waiting = as("brief", 0);
        waiting.send("BLPOP jobs 0");
        Clients.await(admin, "INFO clients", "blocked_clients:1");

        admin.ask("ACL SETUSER brief resetkeys resetchannels");
        assertThat(queued.ask("EXEC")).startsWith("-EXECABORT").contains("NOPERM");
        assertThatIOException().isThrownBy(subscribed::read).withMessageContaining("cut short");
        admin.ask("RPUSH jobs one");
        assertThat(waiting.read()).startsWith("-NOPERM");
        assertThat(admin.ask("ACL LOG 1")).contains("\"jobs\"", "user=brief");
        assertThat(admin.ask("CLIENT KILL USER brief")).isEqualTo(":1");
        assertThat(admin.ask("ACL DELUSER brief nobody")).isEqualTo(":1");
        assertThatIOException().isThrownBy(queued::read).withMessageContaining("cut short");
    }

    @Test
    void thePasswordChangesEverywhereAndTheFormerOneHasItsGrace() throws IOException {
        assertThat(admin.ask("CONFIG SET requirepass next requirepass-grace 600")).isEqualTo("OK");
        RespSocket other = clients.open(cluster.port(2), "AUTH root", "AUTH next");
        assertThat(other.ask("CONFIG GET requirepass")).contains("next");
        assertThat(other.ask("AUTH app root")).startsWith("-WRONGPASS");
        assertThat(admin.ask("CONFIG SET requirepass next requirepass-grace 0")).isEqualTo("OK");
        assertThat(other.ask("AUTH root")).startsWith("-WRONGPASS");
    }

    @Test
    void aNodeThatKnowsOnlyTheFormerSecretLearnsTheNewOneAndTheUsers(@TempDir Path data) throws IOException {
        try (LocalCluster own = LocalCluster.start(data, 1, "cluster-secret", "old")) {
            clients.open(own.port(0), "CONFIG SET cluster-secret new", "ACL SETUSER early on >pw");
            own.add("cluster-secret", "old");
            Clients.await(clients.open(own.port(1)), "AUTH early pw", "OK");
            assertThat(own.server(1).services().security().clusterSecrets()).containsExactly("new", "old");
        }
    }

    @Test
    void changesOutlastRestartsUntilTheSettingsAreEdited(@TempDir Path data) throws IOException {
        Path file = Files.writeString(data.resolve("users.acl"), "user gone on >pw\n");
        try (LocalCluster own = LocalCluster.start(data, 1, "aclfile", file.toString(), "requirepass", "a")) {
            clients.open(own.port(0), "AUTH a", "CONFIG SET requirepass b", "ACL DELUSER gone");
        }
        assertThat(Files.getPosixFilePermissions(data.resolve("node0/users"))).hasSize(2);
        try (LocalCluster own = LocalCluster.start(data, 1, "aclfile", file.toString(), "requirepass", "a")) {
            assertThat(clients.open(own.port(0), "AUTH b").ask("ACL USERS")).isEqualTo("[\"default\"]");
        }
        try (LocalCluster own = LocalCluster.start(data, 1, "aclfile", file.toString(), "requirepass", "c")) {
            clients.open(own.port(0), "AUTH c", "ACL SETUSER saved on >pw", "ACL SAVE", "ACL DELUSER saved");
        }
        try (LocalCluster own = LocalCluster.start(data, 1, "aclfile", file.toString(), "requirepass", "c")) {
            assertThat(clients.open(own.port(0)).ask("AUTH saved pw")).startsWith("-WRONGPASS");
            clients.open(own.port(0), "AUTH c", "ACL LOAD", "AUTH saved pw");
        }
    }
}
