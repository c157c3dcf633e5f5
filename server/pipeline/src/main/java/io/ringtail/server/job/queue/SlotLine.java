package io.ringtail.server.job.queue;

import io.ringtail.server.job.Job;
import io.ringtail.server.job.pipeline.JobBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The batches that wait for one slot. Those of clients keep the order of their arrival. Reused; confined to its event
 * loop.
 */
final class SlotLine {

    private static final int EXPECTED_AT_FIRST = 16;
    private static final int EXPECTED_MAX = 64;

    final ArrayDeque<JobBatch> batches = new ArrayDeque<>(2);
    private int slot;
    private @Nullable Holder holder;

    /** Those of the {@link #batches} that may overtake, and maybe some that are over. */
    private final ArrayDeque<JobBatch> upkeep = new ArrayDeque<>(0);

    /** The batch that was first when upkeep last went ahead. */
    private @Nullable JobBatch overtaken;

    /** Twice the jobs of the last group, so that little is borrowed for jobs that cannot follow. */
    private int expectedMax;

    /** The group that runs or commits the line's first jobs. */
    interface Holder {
        void batchAdded();
    }

    void begin(int ofSlot) {
        slot = ofSlot;
        expectedMax = EXPECTED_AT_FIRST;
    }

    /** Lets go of all batches, so that a spare line holds no requests. */
    void end() {
        upkeep.clear();
        overtaken = null;
    }

    void add(JobBatch batch) {
        batches.add(batch);
        if (batch.isUpkeep()) {
            upkeep.add(batch);
        }
    }

    /**
     * Moves a step of upkeep to the front of a line that no group holds. If each step of a checkpoint waited behind all
     * clients, the chain would grow by their whole backlog for each step. The first batch gives way only once, so that
     * the steps of several trees cannot starve the clients.
     */
    void maybePutUpkeepFirst() {
        if (upkeep.isEmpty()) {
            return;
        }
        upkeep.removeIf(JobBatch::isOver);
        JobBatch first = batches.element();
        if (first != overtaken
                && !first.isUpkeep()
                && upkeep.poll() instanceof JobBatch step
                && batches.removeLastOccurrence(step)) {
            overtaken = first;
            // A group takes the age of its first job for that of its oldest.
            step.arrived(first.arrivalNanos());
            batches.addFirst(step);
        }
    }

    /** The jobs behind the first one, as long as they and the first one are wanted. */
    List<Job> expectedFollowers(BiPredicate<Job, JobBatch> isWanted) {
        List<Job> jobs = new ArrayList<>();
        for (JobBatch batch : batches) {
            for (int i = batch.answeredCount(); i < batch.jobs.size(); i++) {
                if (jobs.size() > expectedMax || !isWanted.test(batch.jobs.get(i), batch)) {
                    return withoutFirst(jobs);
                }
                jobs.add(batch.jobs.get(i));
            }
        }
        return withoutFirst(jobs);
    }

    private static List<Job> withoutFirst(List<Job> jobs) {
        return jobs.isEmpty() ? jobs : jobs.subList(1, jobs.size());
    }

    void grouped(int jobCount) {
        expectedMax = Math.min(EXPECTED_MAX, 2 * jobCount);
    }

    int slot() {
        return slot;
    }

    /** Null while the line is due. */
    @Nullable
    Holder holder() {
        return holder;
    }

    void holdBy(Holder group) {
        holder = group;
    }

    /** A step that has gone ahead and has not run goes back, or it would hide that the batch behind it is overdue. */
    void release() {
        holder = null;
        if (overtaken != null && batches.peek() instanceof JobBatch step && step.isUpkeep() && !step.isOver()) {
            batches.add(batches.remove());
            upkeep.addFirst(step);
            overtaken = null;
        }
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
