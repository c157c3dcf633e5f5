package io.ringtail.cluster.fetch;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WalkPage;
import io.ringtail.cluster.replica.ReplicaScan;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The deltas of a long chain that a command on an event loop has asked for. They are scanned at a quorum, page by page,
 * so it does not matter whether this node has them, or has them in memory. Confined to its loop.
 */
public final class DeltaGathering {
    private static final int PAGE_ENTRIES = 4096;

    private final DeltaRange range;
    private @Nullable String failure;

    public DeltaGathering(DeltaRange range) {
        this.range = range;
    }

    public boolean isOf(DeltaRange asked) {
        return range.isSameAs(asked);
    }

    /** When it is done. */
    public List<Delta> deltas() {
        if (failure != null) {
            throw new QuorumException(failure);
        }
        return range.deltas();
    }

    /** @param done is run when it has ended, well or not, and not from within this call; never if it is given up */
    void begin(Quorums quorums, @Nullable ConsistencyLevel level, BooleanSupplier isGivenUp, Runnable done) {
        ask(range.start(), quorums, level, isGivenUp, done);
    }

    private void ask(
            byte[] after, Quorums quorums, @Nullable ConsistencyLevel level, BooleanSupplier isGivenUp, Runnable done) {
        Key tree = range.tree();
        ReplicaScan.Request request = new ReplicaScan.Request(
                tree.database(), tree.token(), tree.token(), after, PAGE_ENTRIES, ReplicaScan.MAX_BYTES);
        quorums.walk(request, level, (page, why) -> {
            if (isGivenUp.getAsBoolean()) {
                return;
            }
            failure = why;
            byte[] next = page == null ? null : take(page);
            if (next == null) {
                done.run();
            } else {
                ask(next, quorums, level, isGivenUp, done);
            }
        });
    }

    /** Returns where to go on; null if that was all. */
    private byte @Nullable [] take(WalkPage page) {
        try {
            while (page.nextRecord()) {
                if (!range.take(page.key(), page.record())) {
                    return null;
                }
            }
            return page.horizon();
        } catch (MalformedMessageException e) {
            failure = "NOREPLICAS the changes of this key cannot be read, what a replica has sent is not understood: "
                    + e.getMessage();
            return null;
        }
    }
}
