package io.ringtail.cluster.quorum;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells the listeners of a group. Each may be the only one that goes on with its client, so none is left out. */
final class Listeners {
    private Listeners() {}

    /** Runs all in their order, also behind one that throws. The last failure is thrown. */
    static void tell(@Nullable List<Runnable> listeners) {
        if (listeners != null) {
            tellFrom(listeners, 0);
        }
    }

    private static void tellFrom(List<Runnable> listeners, int first) {
        int next = first;
        try {
            while (next < listeners.size()) {
                listeners.get(next++).run();
            }
        } finally {
            if (next < listeners.size()) {
                tellFrom(listeners, next);
            }
        }
    }
}
