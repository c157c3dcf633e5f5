package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.quorum.Acceptances;
import io.ringtail.cluster.quorum.AnswerAhead;
import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Origin;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Jobs of one client that go to the queue of one slot together. Some may be of other slots with the same leader.
 * Confined to its event loop.
 *
 * <p>Invariant: the jobs are answered in their order. If one is handed back, so are all behind it, and none of these
 * has had an effect.
 */
public final class JobBatch {

    /** Why jobs are handed back. Its ordinal is a byte of the node protocol. */
    public enum Rest {
        /** All jobs are answered. */
        NONE,
        /** The node does not own the slot. */
        MOVED,
        /** The first of them has no leader, and needs several locks. */
        IN_PARTS,
        /** The first of them is a read that takes too long for a group, or whose reply is too large. */
        TOO_LONG,
        /** The replies so far are large enough for one message, or have waited long enough. */
        FULL
    }

    /** What the jobs share. Only batches with equal levels share a group. */
    public record Client(
            @Nullable ConsistencyLevel readLevel,
            @Nullable ConsistencyLevel writeLevel,
            Acceptances acceptances,
            @Nullable RequestTrace trace) {}

    /** In place of a slot: the job has no keys. */
    public static final int NO_SLOT = -1;

    public static final int JOBS_MAX = 256;

    public static final int REPLY_BYTES_MAX = 1 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(JobBatch.class);

    public final int slot;
    public final Client client;
    public final List<Job> jobs;

    private final Consumer<JobBatch> whenEnded;
    private int answeredCount;
    private long replyBytes;
    private boolean hasKnownOutcome;
    private Rest rest = Rest.NONE;
    private int holds;
    private long arrivalNanos;
    private boolean isSenderPatient;
    private @Nullable AnswerAhead answerAhead;
    private @Nullable Runnable askForTime;

    public JobBatch(int slot, Client client, List<Job> jobs, Consumer<JobBatch> whenEnded) {
        this.slot = slot;
        this.client = client;
        this.jobs = jobs;
        this.whenEnded = whenEnded;
    }

    public int answeredCount() {
        return answeredCount;
    }

    /** Of the jobs that are answered. */
    public long replyBytes() {
        return replyBytes;
    }

    public Rest rest() {
        return rest;
    }

    /** Whether some job was answered by other than a failure of its group. */
    public boolean hasKnownOutcome() {
        return hasKnownOutcome;
    }

    /** Says that the jobs come from this node, so that no timeout ends the wait for their replies. */
    public void waitsWithoutLimit() {
        isSenderPatient = true;
    }

    /** Says how the node that has sent the batch is asked to wait beyond its timeout. */
    public void asksForTimeBy(Runnable question) {
        askForTime = question;
    }

    /** The next job goes to the background. After a timeout, what it pops or delivers would reach nobody. */
    public void takesLong() {
        if (askForTime != null) {
            askForTime.run();
            askForTime = null;
        }
    }

    /** Says how the node that has sent the batch may be answered with the proposal of its last jobs. */
    public void answerAhead(AnswerAhead answer) {
        answerAhead = answer;
    }

    /** Null if the batch is of this node, or something holds its replies. */
    public @Nullable AnswerAhead answerAhead() {
        return holds == 0 ? answerAhead : null;
    }

    public long arrivalNanos() {
        return arrivalNanos;
    }

    public void arrived(long nowNanos) {
        arrivalNanos = nowNanos;
    }

    /**
     * Why the jobs that are not answered have to go back now, before their sender gives up and calls the outcome of all
     * jobs unknown; {@link Rest#NONE} if they may run.
     */
    public Rest overdue(long nowNanos, long patienceNanos) {
        long ageNanos = isSenderPatient ? 0 : nowNanos - arrivalNanos;
        if (answeredCount > 0) {
            return replyBytes > REPLY_BYTES_MAX || ageNanos > patienceNanos / 4 ? Rest.FULL : Rest.NONE;
        }
        return ageNanos > patienceNanos / 4 * 3 ? Rest.MOVED : Rest.NONE;
    }

    /** Whether the jobs that are not answered could all run elsewhere. */
    public boolean hasOnlyBriefReads() {
        return !isOver() && jobs.subList(answeredCount, jobs.size()).stream().allMatch(Job::isBriefRead);
    }

    /** See {@link CommandFlag#UPKEEP}. */
    public boolean isUpkeep() {
        return jobs.size() == 1
                && jobs.getFirst().origin() == Origin.SERVER
                && jobs.getFirst().command().has(CommandFlag.UPKEEP);
    }

    /** Whether each job is answered or handed back. */
    public boolean isOver() {
        return answeredCount == jobs.size() || rest != Rest.NONE;
    }

    /** The first job that is not answered. */
    public Job next() {
        return jobs.get(answeredCount);
    }

    /** The {@linkplain #next next} job has been given its reply. */
    public void answered(boolean isOutcomeKnown) {
        replyBytes += next().replySize();
        hasKnownOutcome |= isOutcomeKnown;
        answeredCount++;
        maybeEnd();
    }

    public void handBack(Rest why) {
        rest = why;
        maybeEnd();
    }

    /** Keeps the batch from ending until {@link #release}. */
    public void hold() {
        holds++;
    }

    public void release() {
        holds--;
        maybeEnd();
    }

    private void maybeEnd() {
        if (holds == 0 && isOver()) {
            try {
                whenEnded.accept(this);
            } catch (RuntimeException | OutOfMemoryError e) {
                // The other batches of a committed group must still be answered, or they would run again.
                LOG.error("the replies to commands of slot {} could not be passed on", slot, e);
            }
        }
    }
}
