package io.ringtail.server.command;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.WorkAhead;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a command such as {@code MGET} is about to go through. They are prefetched many at a time, so that
 * their cache misses overlap. Confined to the thread of its call.
 */
final class KeyRun {
    private final WorkAhead ahead;
    private final Key[] keys = new Key[Execution.PREFETCH_MAX];
    private int count;
    private int next;

    /** The argument that {@link #next} stands for. */
    private int nextIndex;

    KeyRun(WorkAhead ahead) {
        this.ahead = ahead;
        Arrays.setAll(keys, _ -> new Key());
    }

    /** Another command begins. */
    void clear() {
        count = 0;
    }

    /**
     * The key that argument {@code index} names; null if it is too long, or has no others to be prefetched with.
     *
     * @param step from one key of the request to the next
     */
    @Nullable
    Key take(Request request, int database, int index, int step) {
        if (next >= count || index != nextIndex) {
            if (index + step >= request.count()) {
                return null;
            }
            prefetch(request, database, index, step);
        }
        nextIndex = index + step;
        return next < count ? keys[next++] : null;
    }

    private void prefetch(Request request, int database, int first, int step) {
        count = 0;
        next = 0;
        for (int index = first;
                index < request.count() && count < keys.length && request.size(index) <= Key.MAX_USER_KEY_SIZE;
                index += step) {
            keys[count++].set(database, request.array(), request.offset(index), request.size(index));
        }
        ahead.prefetch(keys, count);
    }
}
