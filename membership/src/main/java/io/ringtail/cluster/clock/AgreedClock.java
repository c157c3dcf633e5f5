package io.ringtail.cluster.clock;

import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * The time that most members' clocks agree on. Expiry and versions go by it.
 *
 * <p>It is this node's wall clock as long as that is close to the median of all clocks. Otherwise it is the median. The
 * median is kept as a <i>base</i>: its distance from this node's monotonic clock. So a jump of the wall clock is
 * ignored from its first moment, before any other member is asked.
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

    /** A node alone goes by its wall clock, whatever that does. */
    public void trustOwn() {
        baseMillis = NONE;
    }

    /**
     * Takes the median of this node's clock and those of its peers. Of two middle ones, that counts which continues the
     * time agreed so far. Without peers nothing changes.
     */
    public void agreeWith(long... peerBases) {
        if (peerBases.length == 0) {
            return;
        }
        long ownBase = own.millis() - monotonicMillis();
        long before = baseMillis == NONE ? ownBase : baseMillis;
        long[] bases = Arrays.copyOf(peerBases, peerBases.length + 1);
        bases[peerBases.length] = ownBase;
        Arrays.sort(bases);
        long low = bases[(bases.length - 1) / 2];
        long high = bases[bases.length / 2];
        baseMillis = Math.abs(low - before) <= Math.abs(high - before) ? low : high;
    }
}
