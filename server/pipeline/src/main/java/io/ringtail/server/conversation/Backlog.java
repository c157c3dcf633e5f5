package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.ringtail.server.loop.EventLoopLoop;
import java.util.ArrayDeque;

/**
 * The connections that have had their share of a turn and have more requests. They take turns in order. In each
 * iteration of the event loop they get the time of one turn together, and the loop reads its sockets in between. So a
 * short request waits for one turn, however many deep pipelines there are.
 *
 * <p>A connection is in the backlog at most once. Confined to the event loop.
 */
final class Backlog {
    private final SingleThreadEventLoop loop;
    private final CurrentTurn turns;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private final Runnable serveInNextIteration;
    private boolean isDue;

    Backlog(EventLoop loop, CurrentTurn turns) {
        this.loop = (SingleThreadEventLoop) loop;
        this.turns = turns;
        Runnable serve = this::serve;
        serveInNextIteration = () -> EventLoopLoop.execute(loop, serve);
    }

    /** Has a step run in a later iteration of the loop. */
    void add(Runnable step) {
        waiting.add(step);
        makeDue();
    }

    private void makeDue() {
        if (!isDue && !waiting.isEmpty() && !loop.isShutdown()) {
            isDue = true;
            // A task that another task adds would run before the sockets are read.
            loop.executeAfterEventLoopIteration(serveInNextIteration);
        }
    }

    private void serve() {
        try {
            turns.answerArrivals();
            turns.beginTurn();
            do {
                waiting.remove().run();
            } while (!waiting.isEmpty() && !turns.isOver());
        } finally {
            // Only now: a step that was added meanwhile may have run already, and another task would find none.
            isDue = false;
            makeDue();
        }
    }
}
