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
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Commits the indexes of a node, and keeps the position in the change list from which a restart goes on. Confined to
 * the indexer.
 *
 * <p>The order makes a crash harmless. First the commit log is synced, so that no index is ahead of the store. Then the
 * indexes are committed. The position is stored last, so that no index is behind it.
 */
final class IndexCommits {
    /** A restart does the work since the last commit again, with code that is not compiled yet. */
    private static final long WORK_NANOS_MAX = 1_000_000_000L;

    /** A smaller step of the clock hides a key only for its last moments. */
    private static final long CLOCK_STEP_MILLIS_MAX = 2 * AgreedClock.TOLERANCE_MILLIS;

    private static final int FILE_BYTES = 3 * Long.BYTES;

    private final ClusterNode node;
    private final SmallFile file;
    private final long intervalNanos;
    private ChangePosition stored = ChangePosition.NONE;

    /** The indexes may lack the keys that expire up to this time. It is stored with the position. */
    private long expiredThroughMillis;

    private long workNanos;
    private long lastNanos;
    private boolean isUrgent;

    IndexCommits(ClusterNode node, SmallFile file, long intervalMillis, long nowNanos) {
        this.node = node;
        this.file = file;
        intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
        lastNanos = nowNanos;
    }

    /** A file that is missing or damaged gives a broken position, so all keys are scanned. */
    ChangePosition load() throws IOException {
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
        return isSetBack;
    }

    void worked(long nanos) {
        workNanos += nanos;
    }

    void commitSoon() {
        isUrgent = true;
    }

    boolean isDue(long nowNanos) {
        return isUrgent || workNanos >= WORK_NANOS_MAX || nowNanos - lastNanos >= intervalNanos;
    }

    /** Does nothing while a key is unreadable, because a restart would not know of that key. */
    void commit(Collection<OpenIndex> indexes, ChangePosition position, long nowNanos) throws IOException {
        if (indexes.stream().anyMatch(OpenIndex::hasUnreadable)) {
            return;
        }
        List<OpenIndex> changed =
                indexes.stream().filter(OpenIndex::needsCommit).toList();
        if (!changed.isEmpty() || !position.equals(stored)) {
            if (!node.options().flaws().contains(Flaw.INDEX_AHEAD_OF_LOG)) {
                long ignored = node.store().append();
                node.store().awaitDurable();
            }
            node.store().changeList().sync();
            for (OpenIndex index : changed) {
                index.commit();
            }
            file.write(ByteBuffer.allocate(FILE_BYTES)
                    .putLong(position.mark())
                    .putLong(position.offset())
                    .putLong(Math.max(expiredThroughMillis, node.clock().nowMillis()))
                    .array());
            stored = position;
        }
        workNanos = 0;
        lastNanos = nowNanos;
        isUrgent = false;
    }
}
