package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The trees whose chains should become pages, in the order in which that was found. A checkpoint is a command, so the
 * store's owner takes them from here. A wish that is dropped comes again with a later use of its tree. Safe for
 * concurrent use.
 */
public final class WantedCheckpoints {
    private static final int COUNT_MAX = 16_384;

    /** @param markHlc of the chain that was too long. A checkpoint is wanted unless the mark is later by now */
    public record Wanted(Key key, long markHlc) {
        /** Of two wishes for one tree, returns the one that includes the other. That is this one if they are equal. */
        public Wanted orLater(Wanted other) {
            return Long.compareUnsigned(other.markHlc, markHlc) > 0 ? other : this;
        }
    }

    private final SequencedMap<ByteBuffer, Wanted> byKey = new LinkedHashMap<>();
    private volatile Runnable listener = () -> {};

    /** The listener is called on any thread, also under the store's write lock, when there is one to take again. */
    public void listen(Runnable told) {
        listener = told;
        told.run();
    }

    public void add(Key key, long markHlc) {
        boolean isFirst;
        synchronized (this) {
            isFirst = byKey.isEmpty();
            if (byKey.size() < COUNT_MAX) {
                Key copy = new Key().setEncoded(key.bytes(), 0, key.size());
                byKey.merge(ByteBuffer.wrap(copy.bytes(), 0, copy.size()), new Wanted(copy, markHlc), Wanted::orLater);
            }
        }
        if (isFirst) {
            listener.run();
        }
    }

    public synchronized @Nullable Wanted take() {
        return byKey.isEmpty() ? null : byKey.pollFirstEntry().getValue();
    }
}
