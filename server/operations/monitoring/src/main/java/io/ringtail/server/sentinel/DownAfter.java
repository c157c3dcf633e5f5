package io.ringtail.server.sentinel;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/**
 * Decides when a member that is out of reach is given up. Confined to the Sentinel's thread.
 *
 * <p>On a starved machine members fall silent and return all the time, and every such false alarm would move all clients
 * twice. So the limit grows with each false alarm, as in the eventually perfect failure detector of Chandra and Toueg,
 * and falls back to the setting while all is calm. A machine starves all its links, so all members share the limit.
 *
 * <p>Time passes only by {@link #pass}, and a long step counts as a short one: a Sentinel that has not run has not
 * watched either.
 */
final class DownAfter {
    /** False alarms raise the limit no further, and a member that returns later was really away. */
    static final long RAISED_MILLIS_MAX = 10_000;

    static final long CALM_MILLIS = 60_000;

    private static final long STEP_MILLIS_MAX = 2 * Watch.LOOK_MILLIS;
    private static final int GROWTH = 4;

    /** @param allowedMillis the limit at that time */
    private record Sighting(long atMillis, long run, long allowedMillis) {}

    private final LongSupplier settingMillis;
    private final Map<Long, Sighting> sightings = new HashMap<>();
    private long nowMillis;
    private long raisedMillis;
    private long calmSinceMillis;

    DownAfter(LongSupplier settingMillis) {
        this.settingMillis = settingMillis;
    }

    long limitMillis() {
        return Math.max(settingMillis.getAsLong(), raisedMillis);
    }

    /** The time for which this Sentinel has watched. */
    long nowMillis() {
        return nowMillis;
    }

    void pass(long millis) {
        nowMillis += Math.min(millis, STEP_MILLIS_MAX);
        if (nowMillis - calmSinceMillis >= CALM_MILLIS) {
            raisedMillis /= GROWTH;
            calmSinceMillis = nowMillis;
        }
    }

    /** @param run stays the same until the member stops serving or starts again */
    void reached(long memberId, long run) {
        Sighting last = sightings.put(memberId, new Sighting(nowMillis, run, limitMillis()));
        if (last != null && last.run == run) {
            returnedAfter(nowMillis - last.atMillis, last.allowedMillis);
        }
    }

    /** Learns from an absence that has ended by itself. It was a false alarm if it has lasted beyond its limit. */
    void returnedAfter(long absentMillis, long allowedMillis) {
        if (absentMillis > Math.max(settingMillis.getAsLong(), STEP_MILLIS_MAX) && absentMillis < RAISED_MILLIS_MAX) {
            calmSinceMillis = nowMillis;
            if (absentMillis > allowedMillis) {
                raisedMillis = Math.clamp(GROWTH * allowedMillis, raisedMillis, RAISED_MILLIS_MAX);
            }
        }
    }

    /** A member that has been given up stays so until it is reached, also if the limit grows meanwhile. */
    boolean isGivenUp(long memberId) {
        Sighting last = sightings.get(memberId);
        return last == null || nowMillis - last.atMillis > last.allowedMillis;
    }

    void keepOnly(LongPredicate isMember) {
        sightings.keySet().removeIf(id -> !isMember.test(id));
    }
}
