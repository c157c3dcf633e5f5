package io.ringtail.cluster.fetch;

import io.ringtail.cluster.view.Claimant;
import io.ringtail.cluster.view.Claims;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.WriteKind;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the runs of one job have found out: its {@link Need}s, and how often it has started again. The job owns it and
 * takes it along from queue to queue. Confined to the thread that runs the job.
 *
 * <p>Invariant: needs and counts only grow until the job ends. So no job can go round in a circle.
 */
public final class JobFindings {
    /** A millisecond apart. */
    private static final int RETRIES_MAX = 2000;

    private static final int MEMORY_RETRIES_MAX = 40;
    private static final int MEMORY_RETRY_MILLIS = 50;
    private static final int LEADER_RETRY_MILLIS = 5;

    private static final int MISSED_UNTIL_LOCKED = 2;

    /** One bit for each need. */
    private int needs;

    private int missedPages;
    private int fetchedPages;
    private int retries;
    private int memoryRetries;
    /** Until when the job waits for a leader; 0 before it has had to. */
    private long leaderDueNanos;

    private long extraMillis;
    private @Nullable ScriptFindings scripts;
    private @Nullable Claimant claimant;

    /** The job's object stands for the next job from now on. */
    public void clear() {
        needs = 0;
        missedPages = 0;
        fetchedPages = 0;
        retries = 0;
        memoryRetries = 0;
        leaderDueNanos = 0;
        extraMillis = 0;
        scripts = null;
        claimant = null;
    }

    public void add(Need need) {
        needs |= 1 << need.ordinal();
    }

    public boolean has(Need need) {
        return (needs & 1 << need.ordinal()) != 0;
    }

    /** Whether writers keep changing what the job reads, so that it has to keep them out. */
    public boolean isOvertaken() {
        return has(Need.LOCKED_READS) || has(Need.LOCKED_WALK) || missedPages >= MISSED_UNTIL_LOCKED;
    }

    /** How often a page was not there that its root refers to. */
    public int missedPages() {
        return missedPages;
    }

    public void countMissedPage() {
        missedPages++;
    }

    /** Sends a read to the primary, as if writers had overtaken it. */
    public void lacksPages() {
        missedPages = Math.max(missedPages, MISSED_UNTIL_LOCKED);
    }

    public int fetchedPages() {
        return fetchedPages;
    }

    public void countFetchedPage() {
        fetchedPages++;
    }

    public int retryCount() {
        return retries;
    }

    /** Counts a run that was postponed. Returns false when there have been too many. */
    public boolean retries() {
        return ++retries <= RETRIES_MAX;
    }

    /** The same for a read that has found no memory: for about two seconds. */
    public boolean retriesForMemory() {
        return ++memoryRetries <= MEMORY_RETRIES_MAX;
    }

    /** The same for a job that has found no leader, or no lock. Its patience begins with the first call. */
    public boolean retriesForLeader(long nowNanos, long patienceNanos) {
        if (leaderDueNanos == 0) {
            leaderDueNanos = nowNanos + patienceNanos;
        }
        return nowNanos - leaderDueNanos < 0;
    }

    public long retryMillis() {
        return memoryRetries > 0 ? MEMORY_RETRY_MILLIS : leaderDueNanos != 0 ? LEADER_RETRY_MILLIS : 1;
    }

    /** How much longer than other jobs this one may take at another node. */
    public long extraMillis() {
        return extraMillis;
    }

    public void mayTakeMillis(long millis) {
        extraMillis = Math.max(extraMillis, millis);
    }

    public ScriptFindings scripts() {
        if (scripts == null) {
            scripts = new ScriptFindings();
        }
        return scripts;
    }

    public Claimant claimant(Claims claims) {
        if (claimant == null) {
            claimant = new Claimant(claims);
        }
        return claimant;
    }

    /** See {@link Claimant#await}. */
    public void awaitObstacle(Runnable whenOver) {
        Objects.requireNonNull(claimant).await(whenOver);
    }

    /** See {@link Claimant#release}. */
    void releaseClaims() {
        if (claimant != null) {
            claimant.release();
        }
    }

    /** Adds what the job's scripts have done to the size of the stores. */
    WriteKind withScripts(WriteKind kind) {
        return scripts == null ? kind : kind.and(scripts.writeKind());
    }

    /** Whether the job runs with a suspension. */
    public boolean isLong() {
        return has(Need.LOCKED_WALK) || has(Need.BACKGROUND) || (scripts != null && scripts.isLong());
    }

    public Collection<Key> undeclaredKeys() {
        return scripts == null ? List.of() : scripts.undeclaredKeys();
    }
}
