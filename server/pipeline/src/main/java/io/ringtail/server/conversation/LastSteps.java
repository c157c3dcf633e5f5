package io.ringtail.server.conversation;

import io.ringtail.server.loop.Chances;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that end a turn before it sends anything, such as the groups of queued jobs.
 *
 * <p>A turn that is about to answer several clients may put them off until the loop has looked at its sockets again.
 * The next commands of those clients then share the groups and the proposal. Messages for other nodes linger for that
 * look anyway. One for each {@link LoopTurns}; confined to its loop.
 */
final class LastSteps {
    private static final Logger LOG = LoggerFactory.getLogger(LastSteps.class);

    /** Far clients are not back in time, and each wait for them costs a write of the log. */
    static final int IN_VAIN_MAX = 4;

    /** What a turn has to do with clients. */
    enum Clients {
        /** It has run their requests. */
        SERVED,
        /** It has run none, but is brief and answers several. */
        EXPECTED,
        NONE
    }

    private enum Stage {
        DUE,
        PUT_OFF,
        OVERDUE
    }

    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private final Executor afterNextLook;
    private final Runnable beginTurn;
    private final Runnable looked = this::looked;
    private final Chances chances = new Chances(IN_VAIN_MAX);
    private Stage stage = Stage.DUE;

    LastSteps(Executor afterNextLook, Runnable beginTurn) {
        this.afterNextLook = afterNextLook;
        this.beginTurn = beginTurn;
    }

    void add(Runnable step) {
        steps.add(step);
    }

    int count() {
        return steps.size();
    }

    /** Runs the steps, and those that they add, unless they are put off. */
    void endTurn(Clients clients) {
        if (stage == Stage.DUE && clients == Clients.EXPECTED && !steps.isEmpty() && chances.take()) {
            stage = Stage.PUT_OFF;
            afterNextLook.execute(looked);
        }
        if (stage == Stage.PUT_OFF && clients != Clients.SERVED) {
            return;
        }
        if (stage != Stage.DUE) {
            stage = Stage.DUE;
            chances.waited(clients == Clients.SERVED);
        }
        runAll();
    }

    private void looked() {
        if (stage == Stage.PUT_OFF) {
            stage = Stage.OVERDUE;
            beginTurn.run();
        }
    }

    private void runAll() {
        for (Runnable step = steps.poll(); step != null; step = steps.poll()) {
            try {
                step.run();
            } catch (RuntimeException | OutOfMemoryError e) {
                // The turn has to end for everybody else.
                LOG.error("jobs could not be sent or run", e);
            }
        }
    }
}
