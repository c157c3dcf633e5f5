package io.ringtail.server.search.indexer;

import io.ringtail.cluster.clock.AgreedClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.engine.changes.ChangePosition;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.server.config.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Commits the indexes of a node, and keeps the position in the change list from which a restart goes on. Confined to
 * the indexer.
 *
 * <p>The order makes a crash harmless. First the commit log is synced, so that no index is ahead of the store. Then the
 * indexes are committed. The position is stored last, so that no index is behind it.
 *
 * <p>Searches wait while an index is committed. So a round of many indexes goes in steps, and stores the position at
 * which it began.
 */
final class IndexCommits {
    /** A restart does the work since the last commit again, with code that is not compiled yet. */
    private static final long WORK_NANOS_MAX = 1_000_000_000L;

    /** A smaller step of the clock hides a key only for its last moments. */
    private static final long CLOCK_STEP_MILLIS_MAX = 2 * AgreedClock.TOLERANCE_MILLIS;

    private static final int FILE_BYTES = 3 * Long.BYTES;

    private static final int INDEXES_PER_STEP = 4;

    /** @param left the indexes that lacked a commit at the position, and still do */
    private record Round(ChangePosition position, Set<OpenIndex> left) {}

    private final ClusterNode node;
    private final SmallFile file;
    private final long intervalNanos;
    private ChangePosition stored = ChangePosition.NONE;

    /** The indexes may lack the keys that expire up to this time. It is stored with the position. */
    private long expiredThroughMillis;

    private long workNanos;
    private long lastNanos;
    private boolean isUrgent;
    private @Nullable Round round;

    IndexCommits(ClusterNode node, SmallFile file, long intervalMillis, long nowNanos) {
        this.node = node;
        this.file = file;
        intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        lastNanos = nowNanos;
    }

    /** A file that is missing or damaged gives a broken position, so all keys are scanned. */
    ChangePosition load() throws IOException {
        round = null;
        stored = ChangePosition.NONE;
        try {
            ByteBuffer bytes = ByteBuffer.wrap(file.read());
            if (bytes.remaining() == FILE_BYTES) {
                stored = new ChangePosition(bytes.getLong(), bytes.getLong());
                expiredThroughMillis = bytes.getLong();
            }
        } catch (CorruptionException e) {
            return ChangePosition.NONE;
        }
        return stored;
    }

    /**
     * Says so once for each step of the clock. Keys that had expired are alive again then, and no list names them. So
     * the position counts as broken.
     */
    boolean isClockSetBack() {
        long nowMillis = node.clock().nowMillis();
        boolean isSetBack = expiredThroughMillis - nowMillis > CLOCK_STEP_MILLIS_MAX;
        expiredThroughMillis = isSetBack ? nowMillis : Math.max(expiredThroughMillis, nowMillis);
        // The indexes that a round has committed so far lack those keys.
        round = isSetBack ? null : round;
        return isSetBack;
    }

    void worked(long nanos) {
        workNanos += nanos;
    }

    void commitSoon() {
        isUrgent = true;
    }

    /** Commits a few indexes if a round is due or under way. Returns whether it has more to do at once. */
    boolean advance(Collection<OpenIndex> indexes, ChangePosition position, long nowNanos) throws IOException {
        boolean isDue = isUrgent || workNanos >= WORK_NANOS_MAX || nowNanos - lastNanos >= intervalNanos;
        if ((round == null && !isDue) || hasUnreadable(indexes)) {
            return false;
        }
        Round current = round != null ? round : begin(indexes, position, nowNanos);
        List<OpenIndex> left = indexes.stream().filter(current.left::contains).toList();
        boolean isLast = left.size() <= INDEXES_PER_STEP;
        if (!left.isEmpty() || !current.position.equals(stored)) {
            commit(isLast ? left : left.subList(0, INDEXES_PER_STEP), current);
            if (isLast) {
                store(current.position);
            }
        }
        round = isLast ? null : current;
        return !isLast;
    }

    /** For a stop, when no search waits. */
    void commitAll(Collection<OpenIndex> indexes, ChangePosition position, long nowNanos) throws IOException {
        round = null;
        commitSoon();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = advance(indexes, position, nowNanos);
        }
    }

    /** Nothing is committed then, because a restart would not know of that key. */
    private static boolean hasUnreadable(Collection<OpenIndex> indexes) {
        return indexes.stream().anyMatch(OpenIndex::hasUnreadable);
    }

    private Round begin(Collection<OpenIndex> indexes, ChangePosition position, long nowNanos) {
        workNanos = 0;
        lastNanos = nowNanos;
        isUrgent = false;
        return new Round(
                position,
                indexes.stream().filter(OpenIndex::needsCommit).collect(Collectors.toCollection(HashSet::new)));
    }

    private void commit(List<OpenIndex> some, Round of) throws IOException {
        if (!node.options().flaws().contains(Flaw.INDEX_AHEAD_OF_LOG)) {
            long ignored = node.store().append();
            node.store().awaitDurable();
        }
        node.store().changeList().sync();
        for (OpenIndex index : some) {
            index.commit();
            of.left.remove(index);
        }
    }

    private void store(ChangePosition position) throws IOException {
        file.write(ByteBuffer.allocate(FILE_BYTES)
                .putLong(position.mark())
                .putLong(position.offset())
                .putLong(Math.max(expiredThroughMillis, node.clock().nowMillis()))
                .array());
        stored = position;
    }
}
