package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.process.Patience;
import io.ringtail.server.process.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The indexes have a disk of their own here, so that it is surely Lucene that meets the end of the room. */
final class SearchOnFullDiskTest {
    private static final int BATCH = 100;
    private static final int WORDS = 200;
    private static final int DOCUMENTS_MAX = 10_000;
    private static final String COUNT = "FT.SEARCH i * LIMIT 0 0";

    private final Random random = new Random(1);

    @Test
    void searchesFailWhileWritesGoOnAndFindAllWhenThereIsRoomAgain(@TempDir Path directory) throws Exception {
        try (SmallDisk disk = new SmallDisk(directory.resolve("indexes"), "size=32m")) {
            Files.createSymbolicLink(
                    Files.createDirectories(directory.resolve("node0")).resolve("search"), disk.path());
            try (LocalCluster cluster = LocalCluster.start(directory, 1);
                    RespSocket client = new RespSocket(cluster.port(0))) {
                assertThat(client.ask("FT.CREATE i SCHEMA text TEXT NOSTEM")).isEqualTo("OK");
                assertThat(client.askAll(documents(0))).containsOnly(":1");
                assertThat(client.ask(COUNT)).isEqualTo("[:" + BATCH + "]");
            }
            // The stop has committed the index, so that the indexer goes back to this commit and does not scan all
            // keys.
            try (LocalCluster cluster = LocalCluster.start(directory, 1);
                    RespSocket client = new RespSocket(cluster.port(0))) {
                Path filler = disk.fill();

                int written = BATCH;
                while (!client.ask(COUNT).startsWith("-") && written < DOCUMENTS_MAX) {
                    assertThat(client.askAll(documents(written))).containsOnly(":1");
                    written += BATCH;
                }
                assertThat(written).as("documents until a search fails").isLessThan(DOCUMENTS_MAX);
                await().atMost(Patience.LIMIT)
                        .untilAsserted(() -> assertThat(client.ask(COUNT)).contains("NOREPLICAS", "No space left"));
                assertThat(client.ask("DEL d0 d1")).isEqualTo(":2");
                assertThat(client.ask("HSET late text rare")).isEqualTo(":1");

                Files.delete(filler);
                String all = "[:" + (written - 1) + "]";
                await().atMost(Patience.LIMIT)
                        .untilAsserted(() -> assertThat(client.ask(COUNT)).isEqualTo(all));
                assertThat(client.ask("FT.SEARCH i rare NOCONTENT")).contains(":1", "late");
            }
        }
    }

    private List<List<String>> documents(int first) {
        return IntStream.range(first, first + BATCH)
                .mapToObj(number -> List.of(
                        "HSET",
                        "d" + number,
                        "text",
                        random.longs(WORDS).mapToObj(Long::toHexString).collect(Collectors.joining(" "))))
                .toList();
    }
}
