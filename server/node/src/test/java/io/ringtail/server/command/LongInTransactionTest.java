package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A job in the queue of a slot cannot go to a worker. It must not be sent back to that queue without end. */
class LongInTransactionTest {
    /** Without a leader such a job holds up its event loop, on a busy machine for seconds. */
    private static final String[] SETTINGS = {
        "write-timeout", "60000", "read-timeout", "60000", "peer-timeout", "60000", "keyspace", "sloppy: quorum sloppy"
    };

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster cluster;

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.start(directory, 3, SETTINGS);
    }

    private static void succeed(RespSocket client, String... commands) throws IOException {
        for (String command : commands) {
            assertThat(client.ask(command))
                    .as("%.60s", command)
                    .doesNotStartWith("-")
                    .isNotEqualTo("nil");
        }
    }

    @Test
    void commandsThatWantAWorkerAreAnsweredInACluster() throws IOException {
        String document = "[" + ("\"" + "x".repeat(1000) + "\",").repeat(3000) + "1]";
        RespSocket client = clients.open(cluster.port(0));
        for (String key : List.of("strict", "sloppy:key")) {
            succeed(client, "JSON.SET " + key + " $ " + document, "MULTI", "JSON.GET " + key);
            assertThat(client.ask("EXEC")).hasSize(document.length() + 4);
        }
    }

    /** Such commands ask to leave the event loop, which only some of them can. */
    @Test
    void longCommandsEndWhereverTheyRun() throws IOException {
        RespSocket left = clients.open(cluster.port(0));
        RespSocket right = clients.open(cluster.port(2));
        String numbers = IntStream.range(0, 5000).mapToObj(String::valueOf).collect(Collectors.joining(",", "[", "]"));
        String costly = "$" + "[0,0]".repeat(15) + ".x";
        String script = "redis.call('json.set', KEYS[1], '$[1]', 1) return redis.call('json.get', KEYS[1], ARGV[1])";
        for (String key : List.of("long", "sloppy:long")) {
            succeed(left, "JSON.SET " + key + " $ [" + "[".repeat(15) + "]".repeat(15) + "," + numbers + "]");
            for (RespSocket client : List.of(left, right)) {
                assertThat(client.ask("JSON.GET " + key + " " + costly)).isEqualTo("\"[]\"");
                assertThat(client.ask("JSON.MGET " + key + " none " + costly)).isEqualTo("[\"[]\" nil]");
                assertThat(client.ask("JSON.DEL " + key + " " + costly)).isEqualTo(":0");
                succeed(
                        client,
                        "MULTI",
                        "JSON.GET " + key + " " + costly,
                        "JSON.ARRAPPEND " + key + " $ 1",
                        "DUMP " + key);
                assertThat(client.ask("EXEC")).startsWith("[\"[]\" [:");
            }
            assertThat(left.ask(List.of("EVAL", script, "1", key, costly))).isEqualTo("\"[]\"");
        }
    }
}
