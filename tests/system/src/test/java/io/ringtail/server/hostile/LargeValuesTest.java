package io.ringtail.server.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import io.ringtail.server.process.ServerProcess;
import io.ringtail.server.process.WireClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Values as large as a small heap allows, of several clients at a time: the server lives, and what it has accepted it
 * can show, after a restart too.
 */
final class LargeValuesTest {
    private static final int VALUE_BYTES = 16 << 20;
    private static final int CLIENTS = 3;
    private static final int ROUNDS = 5;

    private static byte[] value(int client) {
        byte[] value = new byte[VALUE_BYTES];
        Arrays.fill(value, (byte) ('a' + client));
        return value;
    }

    private static byte[][] request(String name, int client, byte[]... more) {
        byte[][] request = new byte[2 + more.length][];
        request[0] = name.getBytes(StandardCharsets.US_ASCII);
        request[1] = ("large:" + client).getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(more, 0, request, 2, more.length);
        return request;
    }

    private static Reply ask(WireClient wire, byte[]... request) throws IOException {
        wire.add(request).flush();
        return wire.receive();
    }

    /** How often one client was answered with its value; other answers name the want of memory. */
    private static int rounds(int port, int client) throws IOException {
        int read = 0;
        byte[] value = value(client);
        try (WireClient wire = new WireClient(port)) {
            for (int round = 0; round < ROUNDS; round++) {
                String written = WireClient.text(ask(wire, request("SET", client, value)));
                assertThat(written).matches("OK|-OOM .*");
                String found = WireClient.text(ask(wire, request("GET", client)));
                if (found.length() == VALUE_BYTES) {
                    assertThat(found.charAt(VALUE_BYTES - 1)).isEqualTo((char) ('a' + client));
                    read++;
                } else {
                    assertThat(found).matches("nil|-OOM .*");
                }
            }
        }
        return read;
    }

    @Test
    void aServerWithASmallHeapLivesAndShowsWhatItAccepted(@TempDir Path directory) throws Exception {
        try (ServerProcess server = ServerProcess.start(directory, "--memory-limit", "64mb");
                ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<Integer>> rounds = IntStream.range(0, CLIENTS)
                    .mapToObj(client -> clients.submit(() -> rounds(server.port(), client)))
                    .toList();
            for (Future<Integer> each : rounds) {
                assertThat(each.get()).isPositive();
            }
            try (WireClient wire = new WireClient(server.port())) {
                assertThat(wire.text("SET", "larger", "v".repeat(64 << 20))).startsWith("-ERR an argument of 67108864 bytes cannot be taken");
                assertThat(wire.text("PING")).isEqualTo("PONG");
                for (int client = 0; client < CLIENTS; client++) {
                    assertThat(WireClient.text(ask(wire, request("SET", client, value(client))))).isEqualTo("OK");
                }
            }
        }
        try (ServerProcess again = ServerProcess.start(directory, "--memory-limit", "64mb");
                WireClient wire = new WireClient(again.port())) {
            for (int client = 0; client < CLIENTS; client++) {
                assertThat(WireClient.text(ask(wire, request("GET", client)))).hasSize(VALUE_BYTES);
            }
        }
    }
}
