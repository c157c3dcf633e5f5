package io.ringtail.server.peer;

import io.ringtail.server.loop.Chances;

/**
 * Decides whether the messages of a turn <i>linger</i>: the loop looks at its sockets once more, without waiting, and
 * they leave with what that brings. The clients that a turn has answered are often back by then, and a write costs both
 * nodes more than a message in it. It looks again while that brings more, a few times at most.
 *
 * <p>One for each {@link LoopLinks}; confined to its loop.
 */
final class Lingering {
    static final int LOOKS_MAX = 3;

    /** After so many first looks in a row that have brought nothing, the loop has too few clients for it to pay. */
    static final int IN_VAIN_MAX = 8;

    /** What to do with the queued messages at the end of a turn. */
    enum Step {
        SEND,
        /** Have {@link #looked} called after the loop's next look at its sockets, and begin a turn then. */
        LINGER,
        KEEP
    }

    private enum Stage {
        NONE,
        BEFORE_LOOK,
        AFTER_LOOK
    }

    private final Chances chances = new Chances(IN_VAIN_MAX);
    private Stage stage = Stage.NONE;
    private int queuedBefore;
    private int looks;

    /** @param queued messages of all links */
    Step endTurn(int queued, boolean mayLinger) {
        if (stage == Stage.BEFORE_LOOK && mayLinger) {
            return Step.KEEP;
        }
        boolean hasGrown = queued > queuedBefore;
        if (stage == Stage.AFTER_LOOK && looks == 1) {
            chances.waited(hasGrown);
        }
        if (mayLinger && hasGrown && looks < LOOKS_MAX && chances.take()) {
            stage = Stage.BEFORE_LOOK;
            queuedBefore = queued;
            looks++;
            return Step.LINGER;
        }
        stage = Stage.NONE;
        queuedBefore = 0;
        looks = 0;
        return Step.SEND;
    }

    /** Returns whether messages linger still. */
    boolean looked() {
        stage = stage == Stage.NONE ? stage : Stage.AFTER_LOOK;
        return stage == Stage.AFTER_LOOK;
    }
}
