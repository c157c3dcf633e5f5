package io.ringtail.simulation.world;

import io.ringtail.cluster.clock.WallClock;

/**
 * A machine's idea of the time of day: the true time, off by a skew, drifting, and now and then set forward or back. It
 * outlives the machine's crashes.
 *
 * <p>Confined to the world's thread.
 */
public final class SimulatedClock implements WallClock {
    /** What the true time of day is when the world begins. */
    public static final long WORLD_BEGINS_MILLIS = 1_750_000_000_000L;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final SimulatedWorld world;
    private final double drift;
    private long skewMillis;
    private long lowestSkewMillis;
    private long highestSkewMillis;
    private int jumps;

    SimulatedClock(SimulatedWorld world, long skewMillis, double drift) {
        this.world = world;
        this.skewMillis = skewMillis;
        this.lowestSkewMillis = skewMillis;
        this.highestSkewMillis = skewMillis;
        this.drift = drift;
    }

    @Override
    public long millis() {
        long elapsed = world.nowNanos() / NANOS_PER_MILLI;
        return WORLD_BEGINS_MILLIS + elapsed + (long) (elapsed * drift) + skewMillis;
    }

    /** Sets the clock forward, or back. */
    public void jump(long millis) {
        skewMillis += millis;
        lowestSkewMillis = Math.min(lowestSkewMillis, skewMillis);
        highestSkewMillis = Math.max(highestSkewMillis, skewMillis);
        jumps++;
    }

    /** How often it has been set. */
    public int jumps() {
        return jumps;
    }

    public boolean wasEverWrong() {
        return lowestSkewMillis != 0 || highestSkewMillis != 0;
    }

    /** What it would show now, had it stayed as far ahead as it ever was. Other nodes may have followed it then. */
    public long highestMillis() {
        return millis() - skewMillis + highestSkewMillis;
    }

    /** Likewise, as far behind. */
    public long lowestMillis() {
        return millis() - skewMillis + lowestSkewMillis;
    }
}
