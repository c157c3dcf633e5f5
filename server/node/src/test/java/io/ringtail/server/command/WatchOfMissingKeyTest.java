package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A watched key that did not exist has changed if it has existed since. Of four nodes, one is no replica of a key. */
class WatchOfMissingKeyTest {
    private static final String MANY_FIELDS =
            IntStream.range(0, 200).mapToObj(i -> " f" + i + " v").collect(Collectors.joining("", " FIELDS 200", ""));

    @AutoClose
    private final Clients clients = new Clients();

    private final List<RespSocket> watchers = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void execFailsOnlyIfTheKeyHasExistedMeanwhile(int nodeCount, @TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, nodeCount, "partitions", "16", "warm-up-max", "0")) {
            for (int node = 0; node < nodeCount; node++) {
                watchers.add(clients.open(cluster.port(node)));
            }
            RespSocket writer = clients.open(cluster.port(0));
            for (String create : List.of(
                    "SET k v PX 20", "HSETEX k PX 20 FIELDS 1 f v", "HSETEX k PX 20" + MANY_FIELDS, "SET k v PX 20")) {
                watch();
                assertThat(writer.ask(create)).isIn("OK", ":1");
                // DBSIZE does not delete the key, as a read of it does in a cluster.
                Clients.await(writer, "DBSIZE", ":0");
                assertThat(exec()).as(create).containsOnly("nil");
                watch();
                assertThat(exec()).as("after " + create).containsOnly("[:1 :1]");
            }

            watch();
            assertThat(writer.ask("RPUSH k a") + writer.ask("LPOP k")).isEqualTo(":1\"a\"");
            assertThat(exec()).as("created and deleted").containsOnly("nil");

            assertThat(writer.ask("SET k v PX 20")).isEqualTo("OK");
            Clients.await(writer, "DBSIZE", ":0");
            watch();
            assertThat(writer.ask("GET k") + writer.ask("DEL k")).isEqualTo("nil:0");
            assertThat(exec()).as("expired before WATCH").containsOnly("[:1 :1]");

            watch();
            assertThat(writer.ask("FLUSHALL")).isEqualTo("OK");
            assertThat(exec()).as("cleared").containsOnly("[:1 :1]");
        }
    }

    private void watch() throws IOException {
        for (RespSocket watcher : watchers) {
            assertThat(watcher.ask("WATCH k")).isEqualTo("OK");
        }
    }

    /** Each transaction writes a list in the slot of the watched key, and leaves no key. */
    private List<String> exec() throws IOException {
        List<String> replies = new ArrayList<>();
        for (RespSocket watcher : watchers) {
            assertThat(watcher.ask("MULTI") + watcher.ask("RPUSH {k}list a") + watcher.ask("DEL {k}list"))
                    .isEqualTo("OKQUEUEDQUEUED");
            replies.add(watcher.ask("EXEC"));
        }
        return replies;
    }
}
