package io.ringtail.cluster.fetch;

import io.ringtail.cluster.quorum.ReadGroup;
import io.ringtail.cluster.quorum.WriteGroup;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The {@link PendingOperations} that a client had at one moment. Confined to the client's loop. */
public record EarlierOperations(List<WriteGroup> writes, List<ReadGroup> reads) {
    public static final EarlierOperations NONE = new EarlierOperations(List.of(), List.of());

    /** Whether the writes have ended and the reads are settled. A read that is repeated could show a later write. */
    public boolean haveEnded() {
        return openWrites() == null && openReads() == null;
    }

    /** Tells a listener once, when the first open group ends. There must be one, and others may be left then. */
    public void whenOneEnds(Runnable listener) {
        if (openWrites() instanceof WriteGroup open) {
            open.whenDone(listener);
        } else {
            Objects.requireNonNull(openReads()).whenSettled(listener);
        }
    }

    private @Nullable WriteGroup openWrites() {
        for (int i = 0; i < writes.size(); i++) {
            if (!writes.get(i).isDone()) {
                return writes.get(i);
            }
        }
        return null;
    }

    private @Nullable ReadGroup openReads() {
        for (int i = 0; i < reads.size(); i++) {
            if (!reads.get(i).isSettled()) {
                return reads.get(i);
            }
        }
        return null;
    }
}
