package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each connection is an open file: where a process may have few, clients leave the store what it needs. */
final class FewOpenFilesTest {
    private static final int OPEN_FILES_MAX = 256;

    @Test
    void clientsAreRefusedAndWritesAreNot(@TempDir Path directory) throws IOException {
        List<String> limited = List.of("sh", "-c", "ulimit -n " + OPEN_FILES_MAX + "; exec \"$@\"", "sh");
        List<WireClient> clients = new ArrayList<>();
        try (ServerProcess server = ServerProcess.start(Map.of(), limited, directory, "--memory-limit", "64mb");
                WireClient first = new WireClient(server.port())) {
            assertThat(first.text("PING")).isEqualTo("PONG");
            for (int i = 0; i < OPEN_FILES_MAX; i++) {
                clients.add(new WireClient(server.port()));
            }
            assertThat(WireClient.text(clients.getLast().receive())).isEqualTo("-ERR max number of clients reached");
            assertThat(first.text("SET", "key", "value")).isEqualTo("OK");
            assertThat(first.text("SAVE")).isEqualTo("OK");
        } finally {
            for (WireClient client : clients) {
                client.close();
            }
        }
    }
}
