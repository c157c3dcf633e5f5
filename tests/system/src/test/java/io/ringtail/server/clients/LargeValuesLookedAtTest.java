package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.process.ClusterProcesses;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Commands that look at keys of many large values, and not at the values, while other replicas answer late. All values
 * together are more than clients may occupy.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = Patience.SECONDS, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LargeValuesLookedAtTest {
    private static final int KEYS = 12;
    private static final int SIZE = 8 << 20;
    private static final int READER = 2;

    private ClusterProcesses cluster;
    private WireClient client;

    @BeforeAll
    void write(@TempDir Path directory) throws IOException {
        // With the delay below, a busy machine would have leaders seem lost.
        cluster = new ClusterProcesses(directory, 3, "--partitions", "64", "--peer-timeout", "5000",
                "--write-timeout", "20000").start();
        client = cluster.connect(READER);
        String value = "v".repeat(SIZE);
        for (String key : keys("large")) {
            // On a busy machine the first leaders may be replaced, and then a write has to be sent again.
            await().atMost(Patience.LIMIT).until(() -> client.text("SET", key, value), "OK"::equals);
        }
        // Others confirm what this node has, but later than usual, so that it asks again.
        assertThat(client.text("DEBUG", "PEER", "DELAY", "ALL", "100")).isEqualTo("OK");
    }

    @AfterAll
    void stop() throws IOException {
        client.close();
        cluster.close();
    }

    private static List<String> keys(String prefix) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            keys.add(prefix + i);
        }
        return keys;
    }

    private static String[] command(String name, List<String> keys) {
        return Stream.concat(Stream.of(name), keys.stream()).toArray(String[]::new);
    }

    private long doubted() throws IOException {
        return client.text("INFO", "cluster").lines()
                .filter(line -> line.startsWith("reads_doubted:"))
                .mapToLong(line -> Long.parseLong(line.substring("reads_doubted:".length())))
                .sum();
    }

    @Test
    void manyAreCountedByOneCommand() throws IOException {
        long before = doubted();
        // After other tests the node may be used to the delay.
        assertThat(client.text("DEBUG", "PEER", "DELAY", "ALL", "300")).isEqualTo("OK");
        String count = client.text(command("EXISTS", keys("large")));
        assertThat(client.text("DEBUG", "PEER", "DELAY", "ALL", "100")).isEqualTo("OK");
        assertThat(count).isEqualTo("12");
        assertThat(doubted()).as("no reply came late, and nothing was tried").isGreaterThan(before);
        assertThat(client.text(command("TOUCH", keys("large")))).isEqualTo("12");
    }

    @ParameterizedTest
    @CsvSource({
        "EXISTS %s, 1", "TYPE %s, string", "TTL %s, -1", "PTTL %s, -1", "EXPIRETIME %s, -1", "STRLEN %s, 8388608",
        "OBJECT ENCODING %s, raw", "GETRANGE %s 10 12, vvv", "GETBIT %s 1, 1"
    })
    void eachIsLookedAtByACommandOfAPipeline(String command, String expected) throws IOException {
        for (String key : keys("large")) {
            client.add(command.replace("%s", key).split(" "));
        }
        client.flush();
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            Reply reply = client.receive();
            replies.add(WireClient.text(reply));
        }
        assertThat(replies).isEqualTo(Collections.nCopies(KEYS, expected));
    }

    @Test
    void valuesOfTracedCommandsDoNotStayInMemory() throws IOException {
        for (String key : keys("large")) {
            Reply reply = client.call("RT.TRACE", "GETRANGE", key, "10", "12");
            assertThat(reply.toString()).contains("vvv").doesNotContain("OOM");
        }
    }

    @Test
    void manyAreGivenAnEndAndDeleted() throws IOException {
        String value = "v".repeat(SIZE);
        for (String key : keys("more")) {
            assertThat(client.text("SET", key, value)).isEqualTo("OK");
            assertThat(client.text("EXPIRE", key, "1000")).isEqualTo("1");
            assertThat(client.text("PERSIST", key)).isEqualTo("1");
        }
        assertThat(client.text(command("DEL", keys("more").subList(0, KEYS / 2)))).isEqualTo("6");
        assertThat(client.text(command("UNLINK", keys("more")))).isEqualTo("6");
        assertThat(client.text(command("EXISTS", keys("more")))).isEqualTo("0");
    }
}
