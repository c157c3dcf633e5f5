package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code WATCH} fails when the value has changed, and not when only its stored form has. */
class WatchTest {
    private static final String STREAM = "XADD k 1-1 a b; XADD k 2-1 a b; XGROUP CREATE k g 0";

    @TempDir
    static Path directory;

    @AutoClose
    private static LocalCluster single;

    @AutoClose
    private static LocalCluster two;

    @AutoClose
    private final Clients clients = new Clients();

    private RespSocket watcher;
    private RespSocket writer;

    @BeforeAll
    static void start() throws IOException {
        single = LocalCluster.start(directory.resolve("single"), 1, "warm-up-max", "0");
        two = LocalCluster.start(directory.resolve("two"), 2, "partitions", "16", "warm-up-max", "0");
        two.awaitLeaders();
    }

    private void connect(LocalCluster to, int watchersNode) throws IOException {
        watcher = clients.open(to.port(watchersNode));
        writer = clients.open(to.port(0));
    }

    private void run(String commands) throws IOException {
        for (String command : commands.split("; ", -1)) {
            assertThat(writer.ask(command)).as("%.60s", command).doesNotStartWith("-");
        }
    }

    private boolean holds(String before, String meanwhile) throws IOException {
        run("DEL k; " + before);
        assertThat(watcher.ask("WATCH k")).isEqualTo("OK");
        run(meanwhile);
        assertThat(watcher.ask("MULTI") + watcher.ask("PING")).isEqualTo("OKQUEUED");
        return !watcher.ask("EXEC").equals("nil");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLeaderWritesNothingForAMemberThatIsThere(int node) throws IOException {
        connect(two, node);
        assertThat(holds("SADD k a", "SADD k a; SADD other a; SMOVE other k a")).isTrue();
        assertThat(holds("ZADD k 1 a", "ZADD k 1 a")).isTrue();
        assertThat(holds("GEOADD k 1 1 a", "GEOADD k 1 1 a")).isTrue();
        assertThat(holds("SADD k a", "SADD k a b")).isFalse();
        assertThat(holds("ZADD k 1 a", "ZADD k 2 a")).isFalse();
    }

    @Test
    void theWriteBackOfAResidentTreeIsNoChange() throws IOException {
        connect(single, 0);
        String many = IntStream.range(0, 300).mapToObj(i -> " 1 " + i).collect(Collectors.joining());
        for (String members : new String[] {" 1 a 1 b", many}) {
            String changes = "ZADD k" + members + "; ZADD k 2 x; ZADD k 3 y; ZADD k 4 z";
            assertThat(holds(changes, "COPY k copy REPLACE; DUMP k; SAVE")).isTrue();
            assertThat(holds(changes + "; EXPIRE k 1000; ZADD k 5 w", "SAVE")).isTrue();
            assertThat(holds(changes, "ZADD k 5 z; SAVE")).isFalse();
            assertThat(holds(changes, "EXPIRE k 1000")).isFalse();
            assertThat(holds(changes + "; EXPIRE k 1000", "ZADD k 5 z")).isFalse();
            assertThat(holds(changes + "; EXPIRE k 1000", "PERSIST k")).isFalse();
        }
    }

    @Test
    void consumersDoNotChangeAStream() throws IOException {
        connect(single, 0);
        assertThat(holds(STREAM, "XREADGROUP GROUP g c STREAMS k >; XACK k g 1-1; XGROUP CREATE k h 0; SAVE"))
                .isTrue();
        for (String change : new String[] {
            "XADD k 3-1 a b; XDEL k 3-1",
            "XDEL k 1-1",
            "XTRIM k MAXLEN 0",
            "EXPIRE k 1000",
            "DEL k",
            "DEL k; " + STREAM,
            "COPY k copy REPLACE; RENAME copy k"
        }) {
            assertThat(holds(STREAM, change)).as(change).isFalse();
        }
    }
}
