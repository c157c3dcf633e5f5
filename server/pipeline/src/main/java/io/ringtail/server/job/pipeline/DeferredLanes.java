package io.ringtail.server.job.pipeline;

import io.ringtail.cluster.fetch.EarlierOperations;
import java.util.ArrayList;
import java.util.List;

/**
 * The lanes whose first jobs wait for reads or writes that their pipeline has made by itself, as {@code EXPIRE} does
 * behind a {@code SET}. The pipeline goes on meanwhile. Confined to the event loop.
 */
final class DeferredLanes {
    /** Writes without a reply end unseen. */
    private static final long LOOK_MILLIS = 1;

    private record Waiting(EarlierOperations awaited, Runnable send) {}

    private final Turns turns;
    private List<Waiting> waiting = List.of();
    private boolean looksSoon;
    private boolean awaitsReads = true;

    DeferredLanes(Turns turns) {
        this.turns = turns;
    }

    boolean haveEnded(EarlierOperations awaited) {
        return awaited.areWritten() && (!awaitsReads || awaited.areRead());
    }

    /** The client is gone, and its reads are not repeated. */
    void ignoreReads() {
        awaitsReads = false;
    }

    void await(EarlierOperations awaited, Runnable send) {
        waiting = waiting.isEmpty() ? new ArrayList<>() : waiting;
        waiting.add(new Waiting(awaited, send));
        if (!looksSoon) {
            looksSoon = true;
            turns.schedule(
                    () -> {
                        looksSoon = false;
                        look();
                    },
                    LOOK_MILLIS);
        }
    }

    /** Sends the jobs that need not wait any more. */
    void look() {
        List<Waiting> all = waiting;
        waiting = List.of();
        for (int i = 0; i < all.size(); i++) {
            Waiting each = all.get(i);
            if (haveEnded(each.awaited)) {
                turns.beforeTurnEnds(each.send);
            } else {
                await(each.awaited, each.send);
            }
        }
    }
}
