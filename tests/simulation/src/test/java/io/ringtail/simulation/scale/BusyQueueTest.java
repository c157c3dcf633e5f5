package io.ringtail.simulation.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.protocol.client.Reply;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The checkpoints of a busy tree follow each other at once. Else its chain gets overdue, and is read at a quorum. */
final class BusyQueueTest {
    private static final int CLIENTS_EACH = 17;
    private static final int LENGTH = 30_000;
    private static final int OPERATIONS = 60_000;
    private static final List<String> PUSH = List.of("LPUSH", "jobs", "j".repeat(600));
    private static final List<String> POP = List.of("RPOP", "jobs");

    /** These clients push more in three milliseconds than one step of a checkpoint can write. */
    @Test
    void checkpointsKeepUpWithPushesOfManyElements() {
        List<String> push = Stream.concat(PUSH.stream(), Collections.nCopies(31, PUSH.getLast()).stream())
                .toList();
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(5);

            Counts counts = cluster.load(CLIENTS_EACH, 4000, 1, _ -> List.of(push));

            assertThat(counts.fetches()).isZero();
        }
    }

    /** The deep pipelines keep more bytes waiting at the leader than make a checkpoint due. */
    @Test
    void checkpointsKeepUpWithDeepPipelines() {
        int depth = 128;
        List<List<String>> pipeline = IntStream.range(0, 2 * depth)
                .mapToObj(i -> i % 2 == 0 ? PUSH : POP)
                .toList();
        try (GrownCluster cluster = new GrownCluster()) {
            cluster.growTo(4);
            Counts ignored = cluster.load(CLIENTS_EACH, LENGTH, 1, _ -> List.of(PUSH));

            Counts counts = cluster.load(CLIENTS_EACH, OPERATIONS / depth, depth, _ -> pipeline);

            assertThat(counts.fetches()).isZero();
            assertThat(cluster.ask(0, "LLEN", "jobs")).isEqualTo(new Reply.Int(LENGTH));
        }
    }
}
