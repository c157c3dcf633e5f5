package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.BlockingClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a person sees who starts a server. */
final class StartMessagesTest {
    @Test
    void theAnnouncedAddressAndFilesThatAreNotReadAreNamed(@TempDir Path directory) throws IOException {
        ServerProcess.start(directory, "--memory-limit", "64mb").close();
        Path unknown = directory.resolve("log").resolve("log-0000000000000001.rtl.bak");
        Files.write(unknown, new byte[1]);
        try (ServerProcess server = ServerProcess.start(
                directory, "--memory-limit", "64mb", "--bind", "127.0.0.1", "--announce-address", "127.0.0.2")) {
            assertThat(server.output())
                    .anyMatch(line -> line.contains("announced  127.0.0.2"))
                    .anyMatch(line -> line.contains(unknown + ": no file of this store"));
        }
    }

    @Test
    void luceneAddsNothingToTheOutput(@TempDir Path directory) throws IOException {
        try (ServerProcess server = ServerProcess.start(directory, "--memory-limit", "64mb", "--warm-up-max", "0");
                BlockingClient client = new BlockingClient(
                        new Socket(InetAddress.getLoopbackAddress(), server.port()), Patience.MILLIS)) {
            client.text("FT.CREATE index SCHEMA v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2".split(" "));
            client.call("HSET", "doc", "v", "1234");
            assertThat(client.call("FT.SEARCH", "index", "*", "NOCONTENT").toString()).contains("doc");
            assertThat(server.terminate()).isZero();
            assertThat(server.output()).noneMatch(line -> line.matches("(?i).*(lucene|incubator).*"));
        }
    }
}
