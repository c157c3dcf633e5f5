package io.ringtail.server.pipeline;

import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.server.job.Job;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Jobs of one client that go to the queue of one slot together. Confined to its event loop.
 *
 * <p>Invariant: the jobs are answered in their order. If one is handed back, so are all behind it, and none of these
 * has had an effect.
 */
final class JobBatch {

    /** Why jobs are handed back. Its ordinal is a byte of the node protocol. */
    enum Rest {
        /** All jobs are answered. */
        NONE,
        /** The node does not own the slot. */
        MOVED,
        /** The first of them has no leader, and needs several locks. */
        IN_PARTS,
        /** The first of them is a read that takes too long for a group. */
        TOO_LONG,
        /** The replies so far are large enough for one message. */
        FULL
    }

    /** What the jobs share. Only batches with equal levels share a group. */
    record Client(
            @Nullable ConsistencyLevel readLevel,
            @Nullable ConsistencyLevel writeLevel,
            Acceptances acceptances,
            @Nullable RequestTrace trace) {}

    /** In place of a slot: the job has no keys. */
    static final int NO_SLOT = -1;

    static final int JOBS_MAX = 256;

    final int slot;
    final Client client;
    final List<Job> jobs;

    private final Consumer<JobBatch> whenEnded;
    private int answeredCount;
    private long replyBytes;
    private boolean hasKnownOutcome;
    private Rest rest = Rest.NONE;
    private int holds;

    JobBatch(int slot, Client client, List<Job> jobs, Consumer<JobBatch> whenEnded) {
        this.slot = slot;
        this.client = client;
        this.jobs = jobs;
        this.whenEnded = whenEnded;
    }

    int answeredCount() {
        return answeredCount;
    }

    long replyBytes() {
        return replyBytes;
    }

    Rest rest() {
        return rest;
    }

    /** Whether some job was answered by other than a failure of its group. */
    boolean hasKnownOutcome() {
        return hasKnownOutcome;
    }

    /** Whether each job is answered or handed back. */
    boolean isOver() {
        return answeredCount == jobs.size() || rest != Rest.NONE;
    }

    /** The first job that is not answered. */
    Job next() {
        return jobs.get(answeredCount);
    }

    /** The {@linkplain #next next} job has been given its reply. */
    void answered(boolean isOutcomeKnown) {
        replyBytes += next().replySize();
        hasKnownOutcome |= isOutcomeKnown;
        answeredCount++;
        maybeEnd();
    }

    void handBack(Rest why) {
        rest = why;
        maybeEnd();
    }

    /** Keeps the batch from ending until {@link #release}. */
    void hold() {
        holds++;
    }

    void release() {
        holds--;
        maybeEnd();
    }

    private void maybeEnd() {
        if (holds == 0 && isOver()) {
            whenEnded.accept(this);
        }
    }
}
