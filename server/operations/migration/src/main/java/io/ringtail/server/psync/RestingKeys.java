package io.ringtail.server.psync;

import io.ringtail.server.changes.KeyState;
import io.ringtail.server.changes.NameMessages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The large keys that have just been sent to one follower. A key is sent whole after each change. So it then rests nine
 * times as long as that has taken, and a busy key gets a tenth of the time at most. It takes its times as arguments.
 * Confined to one thread.
 */
final class RestingKeys {

    private static final int REST_FACTOR = 9;

    private static final class Rest {
        long untilNanos;

        /** Null unless the key has changed since it was sent. */
        @Nullable
        KeyState changed;

        /** The follower had been given all writes before this time when the key changed. */
        long coveredNanos;
    }

    private final Map<ByteBuffer, Rest> byKey = new HashMap<>();

    void sent(KeyState state, long startNanos, long endNanos) {
        Rest rest = new Rest();
        rest.untilNanos = endNanos + REST_FACTOR * (endNanos - startNanos);
        byKey.put(NameMessages.idOf(state.key()), rest);
    }

    /** Keeps the change of a key that rests, and returns whether it has. */
    boolean defers(KeyState state, long coveredNanos) {
        Rest rest = byKey.get(NameMessages.idOf(state.key()));
        if (rest != null && rest.changed == null) {
            rest.changed = state;
            rest.coveredNanos = coveredNanos;
        }
        return rest != null;
    }

    /** The key has become small, or is gone. */
    void forget(KeyState state) {
        if (!byKey.isEmpty()) {
            byKey.remove(NameMessages.idOf(state.key()));
        }
    }

    /** Ends the rests that are over. Returns those of their keys that have changed. */
    List<KeyState> wake(long nowNanos) {
        List<KeyState> changed = new ArrayList<>();
        for (Iterator<Rest> each = byKey.values().iterator(); each.hasNext(); ) {
            Rest rest = each.next();
            if (nowNanos - rest.untilNanos >= 0) {
                each.remove();
                if (rest.changed != null) {
                    changed.add(rest.changed);
                }
            }
        }
        return changed;
    }

    /** How far the follower has been given all writes, if the reader has come to a time. */
    long coveredNanos(long readNanos) {
        long covered = readNanos;
        for (Rest rest : byKey.values()) {
            covered = rest.changed != null && rest.coveredNanos - covered < 0 ? rest.coveredNanos : covered;
        }
        return covered;
    }
}
