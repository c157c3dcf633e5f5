package io.ringtail.server.clients;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.Request;
import io.ringtail.protocol.client.Reply;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No event loop computes a large {@code LCS}. */
final class LargeLcsTest {
    private static final String SCRIPT = "return redis.call('NOTEDLCS', KEYS[1], KEYS[2])";
    private static final String COMMON = "x".repeat(200);

    private final List<String> threads = new CopyOnWriteArrayList<>();

    /** Adds a copy of the command that notes on which thread it has ended. */
    private void addNotedLcs(CommandTable table) {
        table.addRead("notedlcs", -3, call -> {
                    Command lcs = Objects.requireNonNull(table.resolve(Request.of("LCS".getBytes(US_ASCII))));
                    assertThat(lcs.has(CommandFlag.COMPUTES)).isTrue();
                    lcs.handler().run(call);
                    threads.add(Thread.currentThread().getName());
                })
                .flags(CommandFlag.COMPUTES)
                .keys(1, 2, 1);
    }

    @ParameterizedTest
    @CsvSource({"1, strict", "3, strict", "3, sloppy"})
    void itLeavesTheEventLoop(int nodes, String quorum, @TempDir Path directory) throws IOException {
        try (LocalCluster cluster =
                        LocalCluster.start(directory, nodes, this::addNotedLcs, "partitions", "16", "quorum", quorum);
                WireClient client = new WireClient(cluster.port(0))) {
            assertThat(client.text("MSET", "a", "xy".repeat(200), "b", "zx".repeat(200)))
                    .isEqualTo("OK");
            assertThat(client.text("NOTEDLCS", "a", "b")).isEqualTo(COMMON);
            assertThat(client.text("EVAL", SCRIPT, "2", "a", "b")).isEqualTo(COMMON);
            assertThat(client.text("MULTI")).isEqualTo("OK");
            assertThat(client.text("NOTEDLCS", "a", "b", "LEN")).isEqualTo("QUEUED");
            assertThat(client.call("EXEC")).isEqualTo(new Reply.Array(List.of(new Reply.Int(200))));
            assertThat(threads).isNotEmpty().allMatch(name -> name.matches(".*(worker|script).*"));
        }
    }
}
