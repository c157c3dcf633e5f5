package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.Store;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sorted set that outgrows the budget of the residents must not write two leaves for each member. */
class ScatteredSortedSetTest {
    private static final int BATCH = 100;
    private static final int GROWN_COUNT = 220_000;
    private static final int COUNT = 240_000;

    /** A permutation, so each score is also its member's rank in the end. */
    private static long scoreOf(long number) {
        return number * 148_331 % COUNT;
    }

    private static void add(RespSocket client, int from, int to) throws IOException {
        for (int first = from; first < to; first += BATCH) {
            StringBuilder line = new StringBuilder("ZADD big");
            for (int number = first; number < first + BATCH; number++) {
                line.append(' ')
                        .append(scoreOf(number))
                        .append(" member-of-the-set:")
                        .append(number);
            }
            assertThat(client.ask(line.toString())).isEqualTo(":" + BATCH);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void itsChangesGoDownInBatches(int nodes, @TempDir Path directory) throws IOException {
        try (LocalCluster cluster = LocalCluster.start(
                        directory, nodes, "memory-limit", "64mb", "write-timeout", "60000", "read-timeout", "60000");
                RespSocket client = new RespSocket(cluster.port(0))) {
            add(client, 0, GROWN_COUNT);
            Store store = cluster.node(0).store();
            long loggedBefore = store.statistics().logBytesWritten();
            add(client, GROWN_COUNT, COUNT);

            assertThat((store.statistics().logBytesWritten() - loggedBefore) / (COUNT - GROWN_COUNT))
                    .isLessThan(1700);
            for (int number = 0; number < COUNT; number += 499) {
                assertThat(client.ask("ZRANK big member-of-the-set:" + number)).isEqualTo(":" + scoreOf(number));
            }
            for (int node = 0; node < nodes; node++) {
                assertThat(cluster.node(node).store().residents().bytes()).isLessThan(8 << 20);
            }
        }
    }
}
