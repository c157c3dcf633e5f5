package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/** A server whose system calls are refused, as a systemd unit with a narrow filter refuses them. */
class ForbiddenCallsTest {
    @Test
    void aForbiddenMincoreIsLoggedOnceAndTablesAreRead(@TempDir Path directory) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "strace is not installed");
        // With -D the server is the process that is started, and strace ends with it.
        List<String> filter = List.of(
                "strace -D -f --seccomp-bpf -o /dev/null -e trace=mincore -e inject=mincore:error=EPERM".split(" "));
        try (ServerProcess server = ServerProcess.start(Map.of(), filter, directory, "--memory-limit", "64mb");
                Jedis client = new Jedis("127.0.0.1", server.port(), Patience.MILLIS)) {
            client.set("key", "value");
            client.save();
            assertThat(List.of(client.get("key"), client.get("key"))).containsOnly("value");
            assertThat(String.join("\n", server.output()))
                    .containsOnlyOnce("mincore is forbidden")
                    .doesNotContain("setpriority");
        }
    }
}
