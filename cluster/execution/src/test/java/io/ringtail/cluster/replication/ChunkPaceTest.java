package io.ringtail.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ChunkPaceTest {
    private static final long BACKLOG_BYTES = 8 << 20;

    private final Queue<Runnable> looks = new ArrayDeque<>();
    private long pendingBytes;
    private int steps;
    private final ChunkPace pace = new ChunkPace(() -> pendingBytes, looks::add);

    @Test
    void theNextChunkFollowsAtOnceWhileReplicasKeepUp() {
        pendingBytes = 1 << 20;
        pace.thenRun(() -> steps++);
        assertThat(steps).isOne();
        assertThat(looks).isEmpty();
    }

    @Test
    void theNextChunkWaitsUntilTheBacklogIsGone() {
        pendingBytes = BACKLOG_BYTES;
        pace.thenRun(() -> steps++);
        looks.remove().run();
        assertThat(steps).isZero();

        pendingBytes = 0;
        looks.remove().run();
        assertThat(steps).isOne();
        assertThat(looks).isEmpty();
    }

    @Test
    void aReplicaThatHangsOnlyDelaysTheNextChunk() {
        pendingBytes = BACKLOG_BYTES;
        pace.thenRun(() -> steps++);
        for (int i = 0; i < 100 && !looks.isEmpty(); i++) {
            looks.remove().run();
        }
        assertThat(steps).isOne();
        assertThat(looks).isEmpty();
    }
}
