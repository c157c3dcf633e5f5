package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.WriteGate;
import io.ringtail.server.loop.EventLoopLoop;
import java.util.concurrent.TimeUnit;

/**
 * Slows the writers of one event loop while flushes or syncs are behind. After a turn that has written, it closes the
 * {@link WriteGate} for as long as the store asks. The loop goes on serving readers and other nodes.
 *
 * <p>When the gate opens, the writers that have waited longest get one turn. The others keep their places, so a client
 * that writes all the time cannot keep another one out. Confined to the event loop.
 */
final class Backpressure {
    private final EventLoop loop;
    private final Services services;
    private final WriteGate gate;
    private final CurrentTurn turns;
    private final Backlog backlog;
    private final Runnable open = this::open;

    /** Short pauses add up until they are worth a timer. */
    private long owedNanos;

    Backpressure(EventLoop loop, Services services, WriteGate gate, CurrentTurn turns, Backlog backlog) {
        this.loop = loop;
        this.services = services;
        this.gate = gate;
        this.turns = turns;
        this.backlog = backlog;
    }

    void turnEnded() {
        if (gate.isClosed()) {
            return;
        }
        owedNanos += gate.takePassed() ? services.data().throttleNanos() : 0;
        long millis = TimeUnit.NANOSECONDS.toMillis(owedNanos);
        if (millis > 0) {
            services.metrics().writePauseMillis.add(millis);
            services.latencyEvents().record("write-pause", owedNanos);
            owedNanos = 0;
            gate.close();
            EventLoopLoop.schedule(loop, open, millis);
            return;
        }
        for (Runnable retry = gate.takeWaiting(); retry != null; retry = gate.takeWaiting()) {
            backlog.add(retry);
        }
    }

    private void open() {
        gate.open();
        turns.beginTurn();
        Runnable retry;
        while (!turns.isOver() && (retry = gate.takeWaiting()) != null) {
            retry.run();
        }
    }
}
