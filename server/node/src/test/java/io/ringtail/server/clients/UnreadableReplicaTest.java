package io.ringtail.server.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One replica's disk cannot be read any more: the others have what was there. */
class UnreadableReplicaTest {
    private static final int KEYS = 2_000;
    private static final String VALUE = "v".repeat(500);

    @Test
    void whatANodeCannotReadComesFromTheOtherReplicas(@TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, "compression", "none");
                RespClient client = new RespClient(cluster.port(0))) {
            client.pipeline(IntStream.range(0, KEYS)
                    .mapToObj(i -> "SET key:" + i + " " + VALUE + i)
                    .toArray(String[]::new));
            assertThat(client.ask("SAVE")).isEqualTo(RespClient.OK);
            cutTables(directory.resolve("node0/tables"));
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.ask("GET key:" + i)).isEqualTo(VALUE + i);
            }
        }
    }

    /** Reading behind a file's end is what reading a bad sector is. */
    private static void cutTables(Path tables) throws IOException {
        List<Path> files;
        try (Stream<Path> found = Files.list(tables)) {
            files = found.filter(file -> file.toString().endsWith(".sst")).toList();
        }
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(channel.size() / 3);
            }
        }
    }
}
