package io.ringtail.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.ServerProcess;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** In a process of its own, because the number of claims that a script may have goes by the heap. */
class ScriptOverManyKeysTest {
    /** Deletes six keys for each job, as BullMQ does when it drains a queue. */
    private static final String DRAIN = """
        local deleted = 0
        for job = 1, 30000 do
          local key = 'job:' .. job
          deleted = deleted + redis.call('DEL', key, key .. 'a', key .. 'b', key .. 'c', key .. 'd', key .. 'e')
        end
        return deleted\
        """;

    @Test
    void aScriptTouchesMoreKeysThanItCouldClaimOneByOne(@TempDir Path directory) throws IOException {
        try (ServerProcess server = ServerProcess.start(directory, "--memory-limit", "64mb");
                WireClient client = new WireClient(server.port())) {
            client.text("MSET", "job:1", "first", "job:30000e", "last", "other", "stays");

            assertThat(client.text("EVAL", DRAIN, "0")).isEqualTo("2");

            assertThat(client.text("SET", "job:1", "the claims have ended")).isEqualTo("OK");
            assertThat(client.text("DBSIZE")).isEqualTo("2");
        }
    }
}
