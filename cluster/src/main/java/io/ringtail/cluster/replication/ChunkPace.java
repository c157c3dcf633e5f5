package io.ringtail.cluster.replication;

import io.ringtail.cluster.shard.ShardLoop;

/**
 * Lets the slowest replica keep up with {@link Chunks}. A chunk is done at a majority. Without a pause, what the other
 * replicas lack would pile up on the heap, and in front of the small writes of other clients.
 */
final class ChunkPace {
    private static final long PENDING_BYTES_MAX = 2 << 20;

    /** A replica that hangs, or the writes of others, must not stop the job. */
    private static final int PAUSE_MILLIS_MAX = 100;

    private static final int LOOK_MILLIS = 2;

    private ChunkPace() {}

    /** Runs a step at once if few writes wait for replicas, and else in a later turn. */
    static void thenRun(ShardLoop at, Runnable step) {
        thenRun(at, step, 0);
    }

    private static void thenRun(ShardLoop at, Runnable step, int pausedMillis) {
        if (at.quorums.pendingWriteBytes() <= PENDING_BYTES_MAX || pausedMillis >= PAUSE_MILLIS_MAX) {
            step.run();
        } else {
            at.later(LOOK_MILLIS, () -> thenRun(at, step, pausedMillis + LOOK_MILLIS));
        }
    }
}
