package io.ringtail.cluster.quorum;

import io.ringtail.cluster.transport.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Members that are out of sync for many slots, as after their start. They could confirm few stamps, and each read that
 * is not confirmed runs twice. So they are asked about keys for a while. Confined to the loop.
 */
final class LaggingMembers {

    private static final long AVOIDED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A member lags if it lacks the bases of so many reads, before {@link #READS_MAX} have been asked. */
    private static final int UNKNOWN_MAX = 16;

    private static final int READS_MAX = 256;

    private static final class Tally {
        int reads;
        int unknown;
        long avoidedUntilNanos;
    }

    private final Loop loop;
    private final Map<Long, Tally> tallies = new HashMap<>();

    LaggingMembers(Loop loop) {
        this.loop = loop;
    }

    /** @param unknown how many of the reads had a base that the member lacks */
    void count(long memberId, int reads, int unknown) {
        if (unknown == 0 && tallies.isEmpty()) {
            return;
        }
        Tally tally = tallies.computeIfAbsent(memberId, _ -> new Tally());
        tally.reads += reads;
        tally.unknown += unknown;
        if (tally.unknown >= UNKNOWN_MAX && (long) tally.unknown * READS_MAX >= (long) UNKNOWN_MAX * tally.reads) {
            tally.avoidedUntilNanos = loop.nanoTime() + AVOIDED_NANOS;
            tally.reads = 0;
            tally.unknown = 0;
        } else if (tally.reads >= READS_MAX && !has(memberId)) {
            tallies.remove(memberId);
        } else if (tally.reads >= READS_MAX) {
            tally.reads = 0;
        }
    }

    boolean has(long memberId) {
        Tally tally = tallies.isEmpty() ? null : tallies.get(memberId);
        return tally != null && tally.avoidedUntilNanos != 0 && tally.avoidedUntilNanos - loop.nanoTime() > 0;
    }
}
