package io.ringtail.server.net;

import io.ringtail.server.command.Command;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Sessions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Ends the connections of a node that stops, so that no job of a queue is lost. A client that has popped an element
 * gets it. And consumers go first, because a worker notes on another connection that it has taken a job.
 */
final class Dismissal {
    private static final long FOLLOW_UP_MILLIS = 250;

    private Dismissal() {}

    /** Blocks until the clients are gone, or the time is up. */
    static void ofAll(Services services, long timeoutMillis) {
        long endNanos = nanosIn(timeoutMillis);
        Sessions sessions = services.sessions();
        List<Session> consumers = sessions.all().stream()
                .filter(session -> consumes(services, session))
                .toList();
        if (!consumers.isEmpty()) {
            consumers.forEach(session -> session.connection().dismiss());
            // A consumer that reads no replies must leave time for the commands of the other clients.
            await(
                    () -> consumers.stream().allMatch(session -> sessions.find(session.id()) == null),
                    nanosIn(timeoutMillis / 2));
            await(() -> sessions.all().isEmpty(), nanosIn(Math.min(timeoutMillis, FOLLOW_UP_MILLIS)));
        }
        sessions.all().forEach(session -> session.connection().dismiss());
        await(() -> sessions.all().isEmpty(), endNanos);
    }

    private static boolean consumes(Services services, Session session) {
        Command last = services.table().find(session.lastCommand());
        return session.isBlocked() || (last != null && last.taking() != null);
    }

    private static long nanosIn(long millis) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static void await(BooleanSupplier isDone, long endNanos) {
        while (!isDone.getAsBoolean() && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(1_000_000);
        }
    }
}
