package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.Quorums;
import io.ringtail.cluster.quorum.WalkPage;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The deltas of a long chain that a command on an event loop has asked for. Confined to its loop. */
public final class DeltaGathering extends Gathering {

    private DeltaRange range;

    public DeltaGathering(DeltaRange range) {
        super(range.tree(), ENTRIES_MAX, "NOREPLICAS the changes of this key cannot be read");
        this.range = range;
    }

    public boolean isOf(DeltaRange asked) {
        return range.isSameAs(asked);
    }

    /** When it is done. */
    public List<Delta> deltas() {
        checkRead();
        return range.deltas();
    }

    /**
     * A delta never changes, and names the one before it. So the copies of the nearest replica, which is mostly this
     * node, do if none is missing. Only a gap has the deltas read at the command's level.
     *
     * @param done see {@link #walk}
     */
    void gather(Quorums quorums, @Nullable ConsistencyLevel level, BooleanSupplier isGivenUp, Runnable done) {
        walk(range.start(), quorums, ConsistencyLevel.ONE, isGivenUp, () -> {
            if (hasFailed() || range.hasChain()) {
                done.run();
            } else {
                range = range.again();
                walk(range.start(), quorums, level, isGivenUp, done);
            }
        });
    }

    @Override
    byte @Nullable [] take(WalkPage page) {
        while (page.nextRecord()) {
            if (!range.take(page.key(), page.record())) {
                return null;
            }
        }
        return page.horizon();
    }
}
