package io.ringtail.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** The commands that wait until {@link Spills} has merged the elements of a key. Safe for concurrent use. */
final class MergeListeners {
    private final LongPredicate isMerging;
    private final Map<Long, List<Runnable>> byToken = new HashMap<>();

    MergeListeners(LongPredicate isMerging) {
        this.isMerging = isMerging;
    }

    void add(long token, Runnable listener) {
        synchronized (this) {
            byToken.computeIfAbsent(token, _ -> new ArrayList<>()).add(listener);
        }
        // The merge may have ended since the command has looked.
        maybeTell(token);
    }

    /** Calls the listeners of a token in their order, unless a spill still has elements of it. */
    void maybeTell(long token) {
        List<Runnable> told;
        synchronized (this) {
            told = isMerging.test(token) ? null : byToken.remove(token);
        }
        if (told != null) {
            told.forEach(Runnable::run);
        }
    }
}
