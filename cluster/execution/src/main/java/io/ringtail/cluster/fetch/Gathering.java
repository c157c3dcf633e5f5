package io.ringtail.cluster.fetch;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WalkPage;
import io.ringtail.cluster.replica.ReplicaScan;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Key;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A walk over the members of one key that a command on an event loop waits for. They are read from replicas, page
 * by page, so it does not matter whether this node has them, or has them in memory. Confined to its loop, which it holds
 * for one page at a time.
 */
abstract class Gathering {
    static final int ENTRIES_MAX = 4096;
    private static final int GROWTH = 4;

    final Key key;
    private final String refusal;
    private int entries;
    private boolean isDone;
    private @Nullable String failure;

    /** @param refusal how the error begins if a page cannot be understood */
    Gathering(Key key, int firstEntries, String refusal) {
        this.key = key;
        this.entries = firstEntries;
        this.refusal = refusal;
    }

    /** Takes the records of a page. Returns where to go on; null if that was all. */
    abstract byte @Nullable [] take(WalkPage page);

    public final boolean isDone() {
        return isDone;
    }

    final boolean hasFailed() {
        return failure != null;
    }

    final void checkRead() {
        if (failure != null) {
            throw new QuorumException(failure);
        }
    }

    /** @param done is run when it has ended, well or not, and not from within this call; never if it is given up */
    final void walk(
            byte[] after, Quorums quorums, @Nullable ConsistencyLevel level, BooleanSupplier isGivenUp, Runnable done) {
        ReplicaScan.Request request = new ReplicaScan.Request(
                key.database(), key.token(), key.token(), after, entries, ReplicaScan.MAX_BYTES);
        entries = Math.min(GROWTH * entries, ENTRIES_MAX);
        quorums.walk(request, level, (page, why) -> {
            if (isGivenUp.getAsBoolean()) {
                return;
            }
            failure = why;
            byte[] next = page == null ? null : takeOrFail(page);
            if (next == null) {
                isDone = true;
                done.run();
            } else {
                walk(next, quorums, level, isGivenUp, done);
            }
        });
    }

    private byte @Nullable [] takeOrFail(WalkPage page) {
        try {
            return take(page);
        } catch (QuorumException e) {
            failure = String.valueOf(e.getMessage());
        } catch (MalformedMessageException e) {
            failure = refusal + ", what a replica has sent is not understood: " + e.getMessage();
        }
        return null;
    }
}
