package io.ringtail.server.command.admin;

import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.ring.TokenRanges;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.data.AnsweredKeys;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How many keys {@code INFO} tells a client that knows clusters: those of the slots that this node is master of, which
 * it may hold no replica of, so that the cluster is walked for them. Such clients ask at each connect, so a walk ends
 * after {@value #WALK_MILLIS_MAX} ms, and what it has not reached is reckoned from what it has: keys are spread evenly.
 * Of few keys the count is exact, and {@code DBSIZE} always is.
 *
 * <p>Safe for concurrent use; on workers.
 */
final class AnsweredKeyCount {
    private static final int WALK_MILLIS_MAX = 100;
    /** A count is given out again for this many times as long as it took. */
    private static final int STALE_FACTOR = 20;
    /** Keys between two looks at the clock. */
    private static final int KEYS_A_LOOK = 256;

    /** What a walk found of one database. Immutable. */
    record Count(TokenRanges ranges, long keys, long expiring, long takenNanos, long tookNanos) {
        private boolean isFresh() {
            return System.nanoTime() - takenNanos < STALE_FACTOR * tookNanos;
        }
    }

    private final ConcurrentHashMap<Integer, Count> last = new ConcurrentHashMap<>();

    /**
     * Counts the keys that the call's client is told of.
     *
     * @return null when too few replicas can be reached to say
     */
    @Nullable Count of(Call call, int database, TokenRanges ranges) {
        Count known = last.get(database);
        if (known != null && known.ranges == ranges && known.isFresh()) {
            return known;
        }
        try {
            Count counted = walk(call, database, ranges, TimeUnit.MILLISECONDS.toNanos(WALK_MILLIS_MAX));
            last.put(database, counted);
            return counted;
        } catch (QuorumException e) {
            return null;
        }
    }

    static Count walk(Call call, int database, TokenRanges ranges, long nanosMax) {
        long start = System.nanoTime();
        long keys = 0;
        long expiring = 0;
        double part = 1;
        try (RecordCursor cursor = AnsweredKeys.scan(call, database, 0, -1)) {
            while (cursor.next()) {
                if (keys % KEYS_A_LOOK == KEYS_A_LOOK - 1 && System.nanoTime() - start > nanosMax) {
                    part = ranges.partBefore(cursor.key().token());
                    break;
                }
                keys++;
                expiring += cursor.record().expireAtMillis() == 0 ? 0 : 1;
            }
        }
        long end = System.nanoTime();
        // Of a part that is next to nothing nothing can be said but what was counted.
        double factor = part > 0 ? 1 / part : 1;
        return new Count(ranges, Math.round(keys * factor), Math.round(expiring * factor), end, end - start);
    }
}
