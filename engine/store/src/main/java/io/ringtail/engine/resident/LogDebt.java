package io.ringtail.engine.resident;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.resident.KeptTree.Since;
import java.util.concurrent.TimeUnit;

/**
 * Judges when a dirty tree has to be written back: when it keeps too much of the log, or when a start would take too
 * long. Guarded by the tree's stripe.
 */
final class LogDebt {
    /** A tree is due when the log has grown by so many times the residents' bytes, within bounds. */
    private static final int LOG_TIMES = 8;

    private static final long LOG_BYTES_MIN = 256 << 20;
    private static final long LOG_BYTES_MAX = 1 << 30;

    /** Writes that are spread over many trees change most leaves within seconds, and each write-back logs them all. */
    private static final long AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** From this multiple of the bounds on, a write-back hurries. */
    private static final double OVERDUE = 1.3;

    /** What a replay takes to add or remove an entry. */
    private static final long MOVE_NANOS = 300;

    /** The larger a sorted set is, the more often a change misses the caches or has to read its leaf. */
    private static final long ENTRIES_PER_FURTHER_NANO = 600;

    private static final long FURTHER_NANOS_MAX = 5000;

    private static final int EARLY_COUNT = 6;
    private static final long EARLY_NANOS = 30_000_000;

    /** The stripes share their sum in steps of this size. */
    private static final long UNREPORTED_NANOS_MAX = 1_000_000;

    private final ResidentStripe residents;
    private final ResidentHost host;
    private long unreportedNanos;

    LogDebt(ResidentStripe residents) {
        this.residents = residents;
        this.host = residents.host;
    }

    /** Counts a delta that the tree has just got. */
    void add(KeptTree kept) {
        long furtherNanos = kept.type == CollectionType.SORTED_SET.id()
                ? Math.min(FURTHER_NANOS_MAX, kept.tree.count() / ENTRIES_PER_FURTHER_NANO)
                : 0;
        unreportedNanos += MOVE_NANOS + (MOVE_NANOS + furtherNanos) * kept.takeMoveCount();
        if (unreportedNanos > UNREPORTED_NANOS_MAX) {
            residents.all.deltaReplayNanos.addAndGet(unreportedNanos);
            unreportedNanos = 0;
        }
    }

    Since now() {
        return new Since(host.logStart(), host.loggedBytes(), residents.all.deltaReplayNanos.get(), host.nanos());
    }

    boolean isDue(Since since) {
        return shareOfBounds(since) > 1 || isDueEarly(since) || host.nanos() - since.nanos() > AGE_NANOS_MAX;
    }

    /**
     * The first write-backs of a run come early, while the trees are small and the JIT still collects profiles.
     * Otherwise it compiles commands for trees that are never written back, and has to throw that code away under load.
     */
    private boolean isDueEarly(Since since) {
        return since.deltaReplayNanos() < EARLY_COUNT * EARLY_NANOS
                && residents.all.deltaReplayNanos.get() - since.deltaReplayNanos() > EARLY_NANOS;
    }

    boolean isOverdue(Since since) {
        return shareOfBounds(since) > OVERDUE;
    }

    private double shareOfBounds(Since since) {
        double logBytesMax = Math.min(
                2 * residents.all.budgetBytes,
                Math.clamp(LOG_TIMES * residents.usedBytes(), LOG_BYTES_MIN, LOG_BYTES_MAX));
        // While the active memtable needs the same part of the log, a write-back would free none of it.
        boolean holdsLog = since.logStart().position() < host.logStart().position();
        double replayNanos = Math.max(
                residents.all.deltaReplayNanos.get() - since.deltaReplayNanos(),
                holdsLog ? host.replayNanos() - since.logStart().replayNanos() : 0);
        return Math.max((host.loggedBytes() - since.loggedBytes()) / logBytesMax, replayNanos / host.replayNanosMax());
    }
}
