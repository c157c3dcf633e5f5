package io.ringtail.cluster.view;

import io.ringtail.engine.record.Record;
import java.util.concurrent.atomic.LongAdder;

/** Keeps the contexts that a node writes to {@link Record#MAX_ACTORS}. Safe for concurrent use. */
public final class ContextBound {
    private final LongAdder prunedCount = new LongAdder();

    /** Prunes a record that is about to be written, if it must. Returns whether it still knows all that it knew. */
    public boolean prune(Record made, Commit commit) {
        // Among replicas a header keeps its actors, or an earlier life of the collection could return.
        if (!made.isCrowded() || (made.isCollection() && !commit.isStandalone())) {
            return true;
        }
        prunedCount.increment();
        if (commit.isStandalone()) {
            made.pruneForGood(Record.MAX_ACTORS);
            return true;
        }
        made.prune(Record.MAX_ACTORS);
        return false;
    }

    public long prunedCount() {
        return prunedCount.sum();
    }
}
