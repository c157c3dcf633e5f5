package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import java.util.List;

/** The {@link PendingOperations} that a client had at one moment. Confined to the client's loop. */
public record EarlierOperations(List<WriteGroup> writes, List<ReadGroup> reads) {
    public static final EarlierOperations NONE = new EarlierOperations(List.of(), List.of());

    public boolean areWritten() {
        for (int i = 0; i < writes.size(); i++) {
            if (!writes.get(i).isDone()) {
                return false;
            }
        }
        return true;
    }

    /** Whether none of the reads can be repeated any more, and so show a later write. */
    public boolean areRead() {
        for (int i = 0; i < reads.size(); i++) {
            if (!reads.get(i).isSettled()) {
                return false;
            }
        }
        return true;
    }
}
