package io.ringtail.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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
}
