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
 * What the runs of one job have found out: what it needs, and how often it has started again. The job owns it and
 * takes it along from queue to queue. Confined to the thread that runs the job.
 *
 * <p>Invariant: each finding is a step that is never taken back, and counts only grow. So no job can go round in a
 * circle.
 */
public final class JobFindings {
    /** A millisecond apart. */
    private static final int RETRIES_MAX = 2000;

    private static final int MEMORY_RETRIES_MAX = 40;
    private static final int STEPWISE_REPLAYS_MAX = 16;
    private static final int MEMORY_RETRY_MILLIS = 50;
    private static final int LEADER_RETRY_MILLIS = 5;

    private static final int MISSED_UNTIL_LOCKED = 2;
    private static final int NOT_CHOSEN = -1;

    public enum Finding {
        /** Only a replica may run the job, under its slot's lock. */
        NEEDS_REPLICA,
        /** The job takes the locks of its keys whatever it does: it queues for a slot, or its events need an order. */
        NEEDS_LOCKS,
        /** The job has tried for locks in vain, and waits for them from now on. */
        AWAITS_LOCKS,
        /** A read has been shown several times in vain, so it goes to the leader, and there into a group. */
        OUTRUN,
        /** A node without the key has forwarded the read, which runs here like that of a client. */
        PROXIED,
        /** An owner has handed the job back, because it has to run in parts. */
        NEEDS_PARTS,
        /** The handler has made all its changes without a read, so no records are fetched ahead. */
        BLIND,
        /** A plain write waits in a lane only to follow earlier jobs. It is submitted when they are answered. */
        AWAITS_SUBMISSION,
        /** Somebody hears the job's messages, so the job waits for the earlier writes of its client. */
        FOLLOWS_EARLIER_WRITES,
        /** A command or a script of the job takes long. It keeps writers from its keys, and runs on a script thread. */
        IN_BACKGROUND,
        /** The stripes of the keys that the job names are not enough. */
        NEEDS_ALL_STRIPES,
        /** A change of a tree is too large for a delta, so the job uses no resident trees, and writes pages. */
        NEEDS_PAGES
    }

    /** How a read keeps writers out. Each step is taken only when the one before has not been enough. */
    private enum Isolation {
        UNLOCKED,
        LOCKED,
        LOCKED_ON_SCRIPT_THREAD
    }

    private Isolation isolation = Isolation.UNLOCKED;

    /** One bit for each {@link Finding}, by its ordinal. */
    private int found;

    private int queueKeyIndex = NOT_CHOSEN;
    private int missedPages;
    private int fetchedPages;
    private int retries;
    private int memoryRetries;
    private int replays;
    private int packingWaits;
    /** Until when the job waits for a leader; 0 before it has had to. */
    private long leaderDueNanos;

    private long extraMillis;
    private @Nullable ScriptFindings scripts;
    private @Nullable Claimant claimant;

    /** The job's object stands for the next job from now on. */
    public void clear() {
        found = 0;
        isolation = Isolation.UNLOCKED;
        queueKeyIndex = NOT_CHOSEN;
        missedPages = 0;
        fetchedPages = 0;
        retries = 0;
        memoryRetries = 0;
        replays = 0;
        packingWaits = 0;
        leaderDueNanos = 0;
        extraMillis = 0;
        scripts = null;
        claimant = null;
    }

    public void note(Finding finding) {
        found |= 1 << finding.ordinal();
    }

    public boolean has(Finding finding) {
        return (found & 1 << finding.ordinal()) != 0;
    }

    /** A read runs under locks: it has not found its records at one moment, or a key has expired. */
    public void lockReads() {
        isolation = isolation == Isolation.UNLOCKED ? Isolation.LOCKED : isolation;
    }

    /** A writer has torn a read that is too long for an event loop. It locks its keys, and runs on a script thread. */
    public void lockWalk() {
        isolation = Isolation.LOCKED_ON_SCRIPT_THREAD;
    }

    public boolean walksUnderLocks() {
        return isolation == Isolation.LOCKED_ON_SCRIPT_THREAD;
    }

    /** Whether writers keep changing what the job reads, so that it has to keep them out. */
    public boolean isOvertaken() {
        return isolation != Isolation.UNLOCKED || missedPages >= MISSED_UNTIL_LOCKED;
    }

    public boolean hasQueueKey() {
        return queueKeyIndex != NOT_CHOSEN;
    }

    /** Among the keys of a job of several slots, the one in whose queue it runs. */
    public int queueKeyIndex() {
        return queueKeyIndex;
    }

    public void chooseQueueKey(int index) {
        queueKeyIndex = index;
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

    /** Counts a replay of a chain that the job has begun. Returns false when there have been too many. */
    public boolean replaysInSteps() {
        return ++replays <= STEPWISE_REPLAYS_MAX;
    }

    /** Counts a wait for the packing of a collection. Returns false when there have been too many. */
    public boolean waitsForPacking(int waitsMax) {
        return ++packingWaits <= waitsMax;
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
        return walksUnderLocks() || has(Finding.IN_BACKGROUND);
    }

    public Collection<Key> undeclaredKeys() {
        return scripts == null ? List.of() : scripts.undeclaredKeys();
    }
}
