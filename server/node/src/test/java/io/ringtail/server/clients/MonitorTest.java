package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code MONITOR} and {@code SLOWLOG} show what Redis shows. */
class MonitorTest {
    /** With three nodes, two of them have another carry the transaction out. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void transactionsAreShownWhenTheyRunAndPasswordsNever(int nodes, @TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, nodes)) {
            for (int node = 0; node < nodes; node++) {
                try (RespClient monitor = new RespClient(cluster.port(node));
                        RespClient client = new RespClient(cluster.port(node))) {
                    assertThat(monitor.ask("MONITOR")).isEqualTo(RespClient.OK);
                    client.ask("CONFIG SET slowlog-log-slower-than 0");
                    client.pipeline("AUTH default hidden", "HELLO 3 AUTH default hidden SETNAME me", "CONFIG SET requirepass ");
                    client.pipeline("MULTI", "SET a 1", "INCR a", "SELECT 3", "EXEC", "SELECT 0");
                    client.pipeline("MULTI", "SET a 1", "DISCARD");
                    client.pipeline("MULTI", "NONSENSE", "EXEC");
                    client.pipeline("WATCH a", "SET a 2", "MULTI", "GET a", "EXEC", "PING end");

                    assertThat(linesToTheEnd(monitor))
                            .containsExactly(
                                    "\"AUTH\" \"(redacted)\" \"(redacted)\"",
                                    "\"HELLO\" \"3\" \"AUTH\" \"(redacted)\" \"(redacted)\" \"SETNAME\" \"me\"",
                                    "\"MULTI\"", "\"SET\" \"a\" \"1\"", "\"INCR\" \"a\"", "\"SELECT\" \"3\"", "\"EXEC\"", "\"SELECT\" \"0\"",
                                    "\"MULTI\"", "\"DISCARD\"",
                                    "\"MULTI\"", "\"EXEC\"",
                                    "\"WATCH\" \"a\"", "\"SET\" \"a\" \"2\"", "\"MULTI\"", "\"EXEC\"", "\"PING\" \"end\"");
                    assertThat(String.valueOf(client.ask("SLOWLOG GET 100"))).contains("requirepass, (redacted)").doesNotContain("hidden");
                }
            }
        }
    }

    /** The requests of all lines but their times and clients. */
    private static List<String> linesToTheEnd(RespClient monitor) throws IOException {
        List<String> requests = new ArrayList<>();
        while (requests.isEmpty() || !requests.getLast().contains("end")) {
            String line = ((RespClient.Simple) Objects.requireNonNull(monitor.reply())).text();
            requests.add(line.substring(line.indexOf(']') + 2));
        }
        return requests;
    }
}
