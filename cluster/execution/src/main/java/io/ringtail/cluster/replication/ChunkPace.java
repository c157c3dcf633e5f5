package io.ringtail.cluster.replication;

import io.ringtail.cluster.shard.ShardLoop;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Lets the slowest replica keep up with {@link Chunks}. A chunk is done at a majority. Without a pause, what the other
 * replicas lack would pile up on the heap, and in front of the small writes of other clients.
 */
final class ChunkPace {
    private static final long PENDING_BYTES_MAX = 2 << 20;

    /** A replica that hangs, or the writes of others, must not stop the job. */
    private static final int PAUSE_MILLIS_MAX = 100;

    private static final int LOOK_MILLIS = 2;

    private final LongSupplier pendingBytes;
    private final Executor nextLook;

    /** {@code nextLook} runs a task after {@link #LOOK_MILLIS}. */
    ChunkPace(LongSupplier pendingBytes, Executor nextLook) {
        this.pendingBytes = pendingBytes;
        this.nextLook = nextLook;
    }

    static ChunkPace of(ShardLoop at) {
        return new ChunkPace(at.quorums::pendingWriteBytes, look -> at.later(LOOK_MILLIS, look));
    }

    /** Runs a step at once if few writes wait for replicas, and else in a later turn. */
    void thenRun(Runnable step) {
        thenRun(step, 0);
    }

    private void thenRun(Runnable step, int pausedMillis) {
        if (pendingBytes.getAsLong() <= PENDING_BYTES_MAX || pausedMillis >= PAUSE_MILLIS_MAX) {
            step.run();
        } else {
            nextLook.execute(() -> thenRun(step, pausedMillis + LOOK_MILLIS));
        }
    }
}
