package io.ringtail.cluster.replica;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.flaw.Flaw;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The hybrid clock of a node, shared by all code that gives versions to records or merges them.
 *
 * <p>Made once per node. Safe for concurrent use.
 *
 * <p>A record or a peer whose time is ahead of this clock by more than the bound is not accepted: it would hide every
 * other write until the clocks of the others have come that far. There is one exception. If this node's own clock has
 * been at that time, in agreement with the others, and was set back since, versions go on from there.
 */
public final class NodeClock implements ReplicaClock {
    /** How far ahead of its own clock a node lets others be. */
    public static final long DEFAULT_MAX_DRIFT_MILLIS = 600_000;

    private final WallClock wallClock;
    private final HybridLogicalClock clock;
    private final long maxDriftMillis;
    private final Set<Flaw> flaws;

    /**
     * The latest wall clock time that this node has made versions by, here or at an earlier run. What others have made
     * does not count: so clocks cannot drag each other ahead, bound after bound.
     */
    private final AtomicLong reachedMillis = new AtomicLong();

    /** What the wall clock showed when it was last found to agree with the others'. */
    private volatile long confirmedMillis;

    /** The latest that the wall clock has shown when it was found to agree with the others'. */
    private volatile long greatestConfirmedMillis;

    private volatile @Nullable String refusal;
    private volatile @Nullable String prohibition;

    /** @param greatestStored the greatest time of anything in the store */
    public NodeClock(WallClock wallClock, long greatestStored, long maxDriftMillis, Set<Flaw> flaws) {
        this.wallClock = wallClock;
        this.clock = new HybridLogicalClock(greatestStored);
        this.maxDriftMillis = maxDriftMillis;
        this.flaws = flaws;
        reach(HybridLogicalClock.millis(greatestStored));
        this.confirmedMillis = wallClock.millis();
    }

    /**
     * Compares this node's clock with the others'. Called every second; a clock that is too far ahead makes no versions
     * until it is set right.
     *
     * @param aheadMillis of the median of the others; 0 when nothing is known of theirs
     */
    public void confirm(long aheadMillis) {
        if (aheadMillis > maxDriftMillis) {
            refusal = "CLUSTERDOWN this node's clock is " + aheadMillis / 1000
                    + " s ahead of the other nodes': it takes no writes until that is set right";
        } else {
            long wallMillis = wallClock.millis();
            confirmedMillis = wallMillis;
            greatestConfirmedMillis = Math.max(greatestConfirmedMillis, wallMillis);
            refusal = null;
        }
    }

    /**
     * Makes no versions until this clock has been compared with others', unless what is stored here shows it to be
     * about right: for a node that has been started again, whose clock may have been set to anything meanwhile.
     */
    public void awaitComparison() {
        if (HybridLogicalClock.millis(nowHlc()) + maxDriftMillis < wallClock.millis()) {
            refusal = "CLUSTERDOWN this node's clock has not been compared with the other nodes' since it was started: it takes no writes before";
        }
    }

    /** Refuses writes for a reason that is not the clock's, given as an error reply. Null allows them again. */
    public void forbidVersions(@Nullable String reason) {
        prohibition = reason;
    }

    /** Why no versions are to be made by this clock, as an error reply; null when they are. */
    public @Nullable String refusal() {
        return refusal(wallClock.millis());
    }

    /** {@link #refusal()} when the wall clock has been read already. */
    public @Nullable String refusal(long wallMillis) {
        String known = refusal;
        if (known == null && wallMillis - confirmedMillis > maxDriftMillis) {
            // It has jumped since it was last looked at, or the node has been stopped: a moment will tell.
            return "CLUSTERDOWN this node's clock has jumped ahead: it takes no writes until that is compared with other nodes'";
        }
        return known != null ? known : prohibition;
    }

    @Override
    public long nowMillis() {
        return wallClock.millis();
    }

    /** See {@link WallClock#doubtMillis}. */
    public long doubtMillis() {
        return wallClock.doubtMillis();
    }

    /** {@link #tick()} when the wall clock has been read already. */
    public long tick(long wallMillis) {
        reach(wallMillis);
        long tick = clock.tick(wallMillis);
        return flaws.isEmpty() || !flaws.contains(Flaw.WALL_CLOCK_VERSIONS) ? tick : wallMillis << 16;
    }

    private void reach(long millis) {
        if (millis > reachedMillis.get()) {
            long ignored = reachedMillis.accumulateAndGet(millis, Math::max);
        }
    }

    @Override
    public long tick() {
        long wallMillis = wallClock.millis();
        // The clock may have jumped since the caller has asked for its refusal. It then adds nothing to what is known.
        return tick(refusal(wallMillis) == null || flaws.contains(Flaw.WALL_CLOCK_VERSIONS) ? wallMillis : 0);
    }

    @Override
    public long tickAbove(long hlc) {
        clock.observe(hlc);
        return tick();
    }

    @Override
    public void observe(long hlc) {
        // What is known already is most of what comes, and needs no look at the wall clock.
        if (Long.compareUnsigned(hlc, clock.last()) > 0 && !isTooFarAhead(hlc)) {
            clock.observe(hlc);
        }
    }

    @Override
    public long nowHlc() {
        return clock.last();
    }

    /** Takes note of a time that this node has logged in an earlier run, outside of any record. */
    public void restore(long hlc) {
        reach(HybridLogicalClock.millis(hlc));
        observe(hlc);
    }

    @Override
    public boolean isTooFarAhead(long hlc) {
        return isTooFarAhead(hlc, wallClock.millis());
    }

    /** {@link #isTooFarAhead(long)} when the wall clock has been read already. */
    public boolean isTooFarAhead(long hlc, long wallMillis) {
        return Long.compareUnsigned(hlc, greatestTaken(wallMillis)) > 0;
    }

    @Override
    public long greatestTaken() {
        return greatestTaken(wallClock.millis());
    }

    private long greatestTaken(long wallMillis) {
        long reached = reachedMillis.get();
        return HybridLogicalClock.lastOf(Math.max(wallMillis, Math.max(reached, greatestConfirmedMillis)) + maxDriftMillis);
    }
}
