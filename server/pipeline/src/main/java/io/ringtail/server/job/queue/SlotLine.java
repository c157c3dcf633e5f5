package io.ringtail.server.job.queue;

import io.ringtail.server.job.pipeline.JobBatch;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The batches that wait for one slot, in the order of their arrival. Reused; confined to its event loop. */
final class SlotLine {

    final ArrayDeque<JobBatch> batches = new ArrayDeque<>(2);
    private int slot;
    private @Nullable Holder holder;

    /** The group that runs or commits the line's first jobs. */
    interface Holder {
        void batchAdded();

        boolean isStaging(SlotLine line);

        boolean serve(JobBatch waiting);
    }

    void begin(int ofSlot) {
        slot = ofSlot;
    }

    int slot() {
        return slot;
    }

    /** Null while the line is due. */
    @Nullable
    Holder holder() {
        return holder;
    }

    void holdBy(@Nullable Holder group) {
        holder = group;
    }

    /** Drops the first batches that are over, and hands back those that are overdue. Returns whether jobs are left. */
    boolean hasJobs(long nowNanos, long patienceNanos) {
        for (JobBatch next = batches.peek(); next != null; next = batches.peek()) {
            JobBatch.Rest overdue = next.isOver() ? JobBatch.Rest.NONE : next.overdue(nowNanos, patienceNanos);
            if (overdue != JobBatch.Rest.NONE) {
                next.handBack(overdue);
            }
            if (!next.isOver()) {
                return true;
            }
            batches.remove();
        }
        return false;
    }

    void handBackAll() {
        for (JobBatch batch = batches.poll(); batch != null; batch = batches.poll()) {
            if (!batch.isOver()) {
                batch.handBack(JobBatch.Rest.MOVED);
            }
        }
    }
}
