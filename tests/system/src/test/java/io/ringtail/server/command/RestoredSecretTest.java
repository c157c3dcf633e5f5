package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredSecretTest {
    @TempDir
    Path directory;

    private String restoredFrom(String... settings) throws IOException {
        try (LocalCluster old = LocalCluster.start(directory, 1, settings)) {
            assertThat(Tools.ringtail("backup", directory.resolve("backups"), "-p", old.port(0)))
                    .isZero();
        }
        ToolRun run = ToolRun.of(
                "restore",
                directory.resolve("backups"),
                "--data-dir",
                directory.resolve("it's new"),
                "--nodes",
                "127.0.0.1:1,127.0.0.1:2");
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    @Test
    void aClusterThatHadASecretGetsANewOneThatIsNotPrinted() throws IOException {
        String output = restoredFrom("cluster-secret", "never-told");
        Path file = directory.resolve("it's new/node-1/data/secret.conf");
        String line = Files.readString(file);
        assertThat(line).matches("cluster-secret [0-9a-f]{64}\n");
        assertThat(directory.resolve("it's new/node-2/data/secret.conf")).hasContent(line);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(output)
                .contains("--include '" + directory + "/it'\\''s new/node-2/data/secret.conf'")
                .doesNotContain(line.substring(line.indexOf(' ')).strip(), "never-told");
    }

    @Test
    void anOpenClusterStaysOpen() throws IOException {
        assertThat(restoredFrom()).contains("no cluster-secret").doesNotContain("--include");
    }
}
