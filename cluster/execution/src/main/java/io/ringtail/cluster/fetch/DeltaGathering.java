package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.WalkPage;
import io.ringtail.engine.record.Delta;
import io.ringtail.engine.record.DeltaRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The deltas of a long chain that a command on an event loop has asked for. Confined to its loop. */
public final class DeltaGathering extends Gathering {

    private final DeltaRange range;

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

    byte[] start() {
        return range.start();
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
