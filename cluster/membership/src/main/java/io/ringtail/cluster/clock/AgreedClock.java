package io.ringtail.cluster.clock;

import io.ringtail.cluster.clock.ClockReading.Certainty;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The time that most members' clocks agree on. Expiry and versions go by it.
 *
 * <p>It is this node's wall clock as long as that is close to the median of all clocks. Otherwise it is the median. The
 * median is kept as a <i>base</i>: its distance from this node's monotonic clock. So a jump of the wall clock is
 * ignored from its first moment, before any other member is asked.
 *
 * <p>The median is ambiguous if the clocks are split in halves, or if members are silent. Then the time goes on that
 * was confirmed before, also for a node that has just started. If there is none, the time is <i>disputed</i>: keys
 * expire by the earlier time, and new lifetimes count from the later one. So no key ends early, whichever clock is
 * right.
 *
 * <p>Any thread may read it. One thread at a time changes it.
 */
public final class AgreedClock implements WallClock {
    /** Twice the largest error of a peer's base, so that slow answers never overrule a clock that is right. */
    public static final long TOLERANCE_MILLIS = 1000;

    private static final long NONE = Long.MIN_VALUE;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final WallClock own;
    private final LongSupplier nanoTime;
    private volatile long baseMillis = NONE;
    private volatile long doubtMillis;
    private volatile BooleanSupplier isKnown = () -> true;
    private volatile Certainty certainty = Certainty.UNCOMPARED;

    public AgreedClock(WallClock own, LongSupplier nanoTime) {
        this.own = own;
        this.nanoTime = nanoTime;
    }

    @Override
    public long millis() {
        long ownMillis = own.millis();
        return ownMillis + correctionOf(ownMillis);
    }

    /** What has to be added to this node's wall clock; 0 while that is trusted. */
    public long correctionMillis() {
        return correctionOf(own.millis());
    }

    private long correctionOf(long ownMillis) {
        long base = baseMillis;
        long correction = base == NONE ? 0 : base + monotonicMillis() - ownMillis;
        return Math.abs(correction) <= TOLERANCE_MILLIS ? 0 : correction;
    }

    private long monotonicMillis() {
        return nanoTime.getAsLong() / NANOS_PER_MILLI;
    }

    @Override
    public long doubtMillis() {
        return doubtMillis;
    }

    @Override
    public boolean isKnown() {
        return isKnown.getAsBoolean();
    }

    /** Once, before the node starts. */
    public void knownWhile(BooleanSupplier isSo) {
        isKnown = isSo;
    }

    public Certainty certainty() {
        return certainty;
    }

    /** @param holdsKeys whether nodes that join have to go on with this time */
    public void trustOwn(boolean holdsKeys) {
        adopt(NONE, 0, holdsKeys ? Certainty.CONFIRMED : Certainty.UNCOMPARED);
    }

    /**
     * Finds the time from this node's clock and those of its peers. Without peers nothing changes.
     *
     * @param silent how many members are not heard
     */
    public void agreeWith(List<ClockReading> peers, int silent) {
        if (peers.isEmpty()) {
            return;
        }
        long ownBase = own.millis() - monotonicMillis();
        long before = baseMillis == NONE ? ownBase : baseMillis;
        List<ClockReading> all = new ArrayList<>(peers);
        all.add(new ClockReading(ownBase, before, certainty));
        long[] bases =
                all.stream().mapToLong(ClockReading::wallBaseMillis).sorted().toArray();
        long low = bases[(bases.length - 1) / 2];
        long high = bases[bases.length / 2];
        boolean isSplit = high - low > TOLERANCE_MILLIS;
        LongSummaryStatistics confirmed = all.stream()
                .filter(each -> each.certainty() == Certainty.CONFIRMED)
                .mapToLong(each -> nearestMedian(bases, silent, each.agreedBaseMillis()))
                .summaryStatistics();
        // A member that has given way to the earlier time has not confirmed that time.
        boolean staysDisputed = isSplit
                && confirmed.getMin() <= low
                && all.stream().anyMatch(each -> each.certainty() == Certainty.DISPUTED);
        if (confirmed.getCount() > 0 && confirmed.getMax() - confirmed.getMin() <= TOLERANCE_MILLIS && !staysDisputed) {
            adopt(confirmed.getMin(), 0, Certainty.CONFIRMED);
        } else if (isSplit) {
            adopt(low, high - low, Certainty.DISPUTED);
        } else {
            adopt(low, 0, Certainty.CONFIRMED);
        }
    }

    /** Of the sorted bases that may be the median of all members, silent ones included, the nearest to a base. */
    private static long nearestMedian(long[] bases, int silent, long base) {
        int members = bases.length + silent;
        int first = Math.max(0, (members - 1) / 2 - silent);
        int last = Math.min(bases.length - 1, members / 2);
        int found = Arrays.binarySearch(bases, first, last + 1, base);
        int above = Math.min(last, found >= 0 ? found : -found - 1);
        int below = Math.max(first, above - 1);
        return Math.abs(bases[below] - base) <= Math.abs(bases[above] - base) ? bases[below] : bases[above];
    }

    private void adopt(long base, long doubt, Certainty reached) {
        // A command may have read the earlier time just before, so the doubt ends one comparison later.
        doubtMillis = certainty == Certainty.DISPUTED && reached != Certainty.DISPUTED ? doubtMillis : doubt;
        baseMillis = base;
        certainty = reached;
    }
}
