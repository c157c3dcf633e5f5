package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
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
    public record Wanted(Key key, long markHlc) {}

    private final SequencedMap<ByteBuffer, Long> marks = new LinkedHashMap<>();
    private volatile Runnable listener = () -> {};

    /** The listener is called on any thread, also under the store's write lock, when there is one to take again. */
    public void listen(Runnable told) {
        listener = told;
        told.run();
    }

    public void add(Key key, long markHlc) {
        boolean isFirst;
        synchronized (this) {
            isFirst = marks.isEmpty();
            if (marks.size() < COUNT_MAX) {
                marks.put(ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())), markHlc);
            }
        }
        if (isFirst) {
            listener.run();
        }
    }

    public synchronized @Nullable Wanted take() {
        Map.Entry<ByteBuffer, Long> first = marks.pollFirstEntry();
        return first == null
                ? null
                : new Wanted(
                        new Key()
                                .setEncoded(
                                        first.getKey().array(),
                                        0,
                                        first.getKey().limit()),
                        first.getValue());
    }
}
