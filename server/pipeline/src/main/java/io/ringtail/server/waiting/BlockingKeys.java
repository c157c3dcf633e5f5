package io.ringtail.server.waiting;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys for which a node's own clients wait, wherever their lines are. {@code INFO} counts them. Safe for concurrent
 * use.
 */
public final class BlockingKeys {
    /** How many places are taken for each key. */
    private final Map<ByteBuffer, Integer> all = new ConcurrentHashMap<>();

    private final Map<ByteBuffer, Integer> ofGroups = new ConcurrentHashMap<>();

    /** @param readsAsGroup whether the wait also ends when the key is deleted */
    public void add(Want want, boolean readsAsGroup) {
        change(want, readsAsGroup, 1);
    }

    /** Takes back one {@link #add}. */
    public void remove(Want want, boolean readsAsGroup) {
        change(want, readsAsGroup, -1);
    }

    private void change(Want want, boolean readsAsGroup, int by) {
        all.merge(want.key(), by, (count, _) -> count + by == 0 ? null : count + by);
        if (readsAsGroup) {
            ofGroups.merge(want.key(), by, (count, _) -> count + by == 0 ? null : count + by);
        }
    }

    public int count() {
        return all.size();
    }

    /** How many of the keys end a wait by their deletion. */
    public int countOfGroups() {
        return ofGroups.size();
    }
}
