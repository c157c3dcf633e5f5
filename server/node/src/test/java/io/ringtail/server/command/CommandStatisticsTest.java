package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.metrics.Traffic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What one node tells of its commands and clients. Sizes are those that Redis 8.8 and Valkey 9.1 answer. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandStatisticsTest {
    private LocalCluster node;
    private RespSocket client;
    private Traffic traffic;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        node = LocalCluster.start(directory, 1, "partitions", "16");
        client = new RespSocket(node.port(0));
        traffic = node.server(0).services().metrics().traffic;
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        node.close();
    }

    private void run(String... lines) throws IOException {
        for (String line : lines) {
            assertThat(client.ask(line)).as(line).doesNotStartWith("-");
        }
    }

    @Test
    void largeRequestsAndRepliesAreLoggedWithoutSecrets() throws IOException {
        String large = "x".repeat(1 << 20);
        run("SET large " + large, "GET large", "SET small x", "MULTI", "GETRANGE large 0 -1", "EXEC");
        assertThat(client.ask("COMMANDLOG GET -1 LARGE-REQUEST"))
                .matches("..:0 :\\d+ :1048612 ..SET. .large. [^:]*:[^:]*");
        assertThat(client.ask("COMMANDLOG GET 1 LARGE-REPLY")).contains(":1048588 [\"GETRANGE\"");
        assertThat(client.ask("COMMANDLOG LEN large-reply")).isEqualTo(":2");

        run("CONFIG SET commandlog-request-larger-than 0", "ACL SETUSER u >secret");
        assertThat(client.ask("COMMANDLOG GET 1 LARGE-REQUEST"))
                .contains("SETUSER")
                .doesNotContain("secret");
        run("CONFIG SET commandlog-request-larger-than -1", "COMMANDLOG RESET LARGE-REQUEST", "SET large " + large);
        assertThat(client.ask("COMMANDLOG LEN LARGE-REQUEST")).isEqualTo(":0");
        assertThat(client.ask("COMMANDLOG LEN other")).startsWith("-ERR type should be");
    }

    @Test
    void theSlowLogHasTwoNames() throws IOException {
        run("CONFIG SET commandlog-execution-slower-than 0", "ECHO slow");
        assertThat(client.ask("COMMANDLOG GET 1 SLOW")).contains("[\"ECHO\" \"slow\"]");
        assertThat(client.ask("CONFIG GET slowlog-log-slower-than")).endsWith("\"0\"]");
        run("CONFIG SET slowlog-log-slower-than -1", "COMMANDLOG RESET SLOW");
        assertThat(client.ask("SLOWLOG LEN")).isEqualTo(":0");
        assertThat(client.ask("CONFIG GET commandlog-execution-slower-than")).endsWith("\"-1\"]");
    }

    @Test
    void hotKeysAreTrackedFromStartToStop() throws IOException {
        assertThat(client.ask("HOTKEYS GET")).isEqualTo("nil");
        run("HOTKEYS START METRICS 2 CPU NET COUNT 2", "SET a b", "MSET b 1 c 2", "GET a");
        assertThat(client.ask("HOTKEYS START METRICS 1 CPU")).contains("already in progress");
        assertThat(client.ask("HOTKEYS RESET")).contains("stop tracking first");
        run("HOTKEYS STOP", "GET a");
        assertThat(traffic.wants(1000))
                .as("whether commands are still looked at")
                .isFalse();
        assertThat(client.ask("HOTKEYS GET"))
                .startsWith("[[\"tracking-active\" :0 \"sample-ratio\" :1 \"selected-slots\" [[:0 :16383]]")
                .contains(
                        "\"net-bytes-all-commands-all-slots\" :106",
                        "\"total-cpu-time-sys-ms\"",
                        "\"by-cpu-time-us\" [\"")
                .endsWith("\"by-net-bytes\" [\"a\" :59 \"b\" :23]]]");
        assertThat(client.askAll(List.of(List.of("HOTKEYS", "RESET"), List.of("HOTKEYS", "GET"))))
                .containsExactly("OK", "nil");
        assertThat(client.ask("HOTKEYS START METRICS 1 CPU SLOTS 1 1")).contains("non-cluster mode");
        assertThat(client.ask("HOTKEYS START METRICS 2 CPU")).contains("does not match");

        try (RespSocket master = new RespSocket(node.node(0).clusterClientPort())) {
            assertThat(master.ask("HOTKEYS START METRICS 1 NET SLOTS 3 15495 2 1 COUNT 5"))
                    .isEqualTo("OK");
            run("GET a", "GET b", "HOTKEYS STOP");
            assertThat(master.ask("HOTKEYS GET"))
                    .contains("[[:1 :2] [:15495]]", "selected-slots\" :27", "all-slots\" :54")
                    .endsWith("[\"a\" :27]]]");
        }
        run("HOTKEYS RESET");
    }

    @Test
    void slotsAreSummedOnlyWhileThatIsOn() throws IOException {
        String stats = "CLUSTER SLOT-STATS ORDERBY network-bytes-in LIMIT 1";
        run("SET a b");
        assertThat(client.ask(stats)).isEqualTo("-ERR Unrecognized sort metric for ORDERBY.");
        assertThat(client.ask(List.of("CONFIG", "SET", "cluster-slot-stats-enabled", "cpu net")))
                .isEqualTo("OK");
        run("GET a");
        assertThat(client.ask(stats))
                .startsWith("[[:15495 [\"key-count\" :1 \"cpu-usec\" :")
                .endsWith("\"network-bytes-in\" :20 \"network-bytes-out\" :7]]]");
        run("CONFIG RESETSTAT");
        assertThat(client.ask(stats)).startsWith("[[:0 ");
        run("CONFIG SET cluster-slot-stats-enabled no");
        assertThat(traffic.wants(1000)).isFalse();
    }

    @Test
    void noSaveCanBeCancelled() throws IOException {
        assertThat(client.ask("BGSAVE CANCEL")).contains("not in progress");
    }

    @Test
    void clientsAreListedAndKilledByFilters() throws IOException {
        try (RespSocket other = new RespSocket(node.port(0))) {
            for (String line : List.of(
                    "CLIENT SETNAME other", "CLIENT CAPA new redirect", "CLIENT SETINFO LIB-NAME lib", "SELECT 3")) {
                assertThat(other.ask(line)).isEqualTo("OK");
            }
            String id = other.ask("CLIENT ID").substring(1);
            for (String filter : List.of(
                    "NAME other",
                    "CAPA r",
                    "LIB-NAME lib",
                    "DB 3 FLAGS N",
                    "ID 99999 " + id + " IP 127.0.0.1",
                    "NOT-DB 0 SKIPME yes",
                    "USER default NOT-TYPE pubsub NOT-NAME x DB 3")) {
                assertThat(client.ask("CLIENT LIST " + filter))
                        .as(filter)
                        .containsOnlyOnce(" name=")
                        .contains("name=other", "capa=r");
            }
            for (String filter : List.of("NOT-CAPA r DB 3", "IDLE 9999", "FLAGS NP", "NOT-IP 127.0.0.1", "NAME ")) {
                assertThat(client.ask("CLIENT KILL SKIPME no " + filter))
                        .as(filter)
                        .isEqualTo(":0");
            }
            for (String filter : List.of("FLAGS Q", "DB 99", "IDLE 0", "NOT-IDLE 1", "NAME", "ID x", "USER nobody")) {
                assertThat(client.ask("CLIENT LIST " + filter)).as(filter).startsWith("-ERR");
            }
            assertThat(client.ask("CLIENT KILL LIB-NAME lib NOT-ID 99999")).isEqualTo(":1");
        }
    }
}
