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

    /**
     * @param markHlc of the chain that was too long. A checkpoint is wanted unless the mark is later by now
     * @param isLate see {@link ChainLimits#isLate}
     */
    public record Wanted(Key key, long markHlc, boolean isLate) {
        /** Of two wishes for one tree, returns the one that includes the other. */
        public Wanted merge(Wanted other) {
            return includes(other.markHlc, other.isLate) ? this : other;
        }

        boolean includes(long otherMarkHlc, boolean isOtherLate) {
            return markHlc == otherMarkHlc ? isLate || !isOtherLate : Long.compareUnsigned(markHlc, otherMarkHlc) > 0;
        }

        /** Copies the key, which its caller reuses. */
        static Wanted of(Key key, long markHlc, boolean isLate) {
            return new Wanted(new Key().setEncoded(key.bytes(), 0, key.size()), markHlc, isLate);
        }

        /** Equal for all wishes of one tree. */
        public ByteBuffer name() {
            return ByteBuffer.wrap(key.bytes(), 0, key.size());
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
        add(Wanted.of(key, markHlc, false));
    }

    public void add(Wanted wish) {
        boolean isFirst;
        synchronized (this) {
            isFirst = byKey.isEmpty();
            if (byKey.size() < COUNT_MAX) {
                byKey.merge(wish.name(), wish, Wanted::merge);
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
