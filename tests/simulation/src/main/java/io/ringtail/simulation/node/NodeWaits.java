package io.ringtail.simulation.node;

/**
 * How long a simulated node waits before it forgets or writes out. Immutable.
 *
 * @param driftMaxMillis {@code clock-drift-max}, which an expiry waits before it settles
 * @param graceMillis {@code tombstone-grace}, if replicas compare their data
 * @param memtableAgeMillis after which a memtable is flushed although it is not full
 */
public record NodeWaits(long driftMaxMillis, long graceMillis, long memtableAgeMillis) {
    /** Clocks may be hours apart, so no expiry settles. Flushes come all the time. */
    public static final NodeWaits YOUNG = new NodeWaits(7_200_000, 1_000, 700);

    /** Expiries settle within seconds, and a memtable stays until it is full or the run flushes it. */
    public static final NodeWaits OLD = new NodeWaits(1_000, 400, 1_000 * 86_400_000L);
}
