package io.ringtail.server.conversation;

/**
 * Decides whether a turn looks at the loop's sockets once more before it ends. A message or a write of the log costs
 * much more than a request in it, and while the first requests were run others came. A look waits for nothing.
 *
 * <p>One for each {@link LoopTurns}; confined to its loop.
 */
final class FurtherLooks {
    /** Further looks of one turn. */
    static final int LOOKS_MAX = 5;

    /** The turn as an iteration of the loop has left it. */
    interface Turn {
        /** The clients whose requests it has run. */
        int servedCount();

        /** Whether it has something for other nodes, but little. */
        boolean hasFewRequests();

        /** Whether it can answer several clients now, whose next commands would share its groups and its proposal. */
        boolean expectsClients();
    }

    enum Step {
        LOOK,
        END,
        /** The last look has brought no client, so nobody needs to look again unless the turn answers one. */
        END_DRAINED
    }

    private int looks;
    private int servedBefore;

    Step endIteration(Turn turn) {
        boolean hasGrown = turn.servedCount() > servedBefore;
        if (looks < LOOKS_MAX && (hasGrown ? turn.hasFewRequests() : looks == 0 && turn.expectsClients())) {
            looks++;
            servedBefore = turn.servedCount();
            return Step.LOOK;
        }
        boolean isDrained = looks > 0 && !hasGrown;
        end();
        return isDrained ? Step.END_DRAINED : Step.END;
    }

    /** The turn has ended, for whatever reason. */
    void end() {
        looks = 0;
        servedBefore = 0;
    }
}
