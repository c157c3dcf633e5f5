package io.ringtail.search.index;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the updates that all indexes hold on the heap within one bound. Beyond it, the index that holds most writes a
 * segment. So one busy index may use the whole budget, and a thousand do not use more. Guarded by {@code this}.
 */
final class BufferBudget {
    /** An index as the budget sees it. */
    interface Buffer {
        /** Empties the buffer. A failure is the index's own, and is not thrown at the caller. */
        void spill();
    }

    private final long bytesMax;
    private final Map<Buffer, Long> buffers = new LinkedHashMap<>();
    private long totalBytes;

    BufferBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Notes what a buffer holds now, and makes room if need be. Only the indexer calls it. */
    void resize(Buffer buffer, long bytes) {
        note(buffer, bytes);
        for (Buffer largest = largestIfOverdrawn(); largest != null; largest = largestIfOverdrawn()) {
            release(largest);
            largest.spill();
        }
    }

    synchronized void release(Buffer buffer) {
        totalBytes -= Objects.requireNonNullElse(buffers.remove(buffer), 0L);
    }

    private synchronized void note(Buffer buffer, long bytes) {
        totalBytes += bytes - Objects.requireNonNullElse(buffers.put(buffer, bytes), 0L);
    }

    private synchronized @Nullable Buffer largestIfOverdrawn() {
        return totalBytes <= bytesMax
                ? null
                : Collections.max(buffers.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
    }
}
