package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.job.dispatch.LookAhead;
import io.ringtail.server.job.run.SharedSection;
import java.util.ArrayDeque;

/**
 * The connections whose short requests have been read and not run. They run together, in their order, when the loop has
 * read all sockets. So clients that send one request at a time get what a pipeline gets: the records of their keys come
 * from memory side by side, and no system call cools the processor's caches between two commands.
 *
 * <p>One for each {@link EventLoopContext}; confined to its loop.
 */
final class Arrivals {
    /** A connection that has sent more is served at once, before its socket is read again. */
    static final int BYTES_MAX = 4096;

    /** So many bytes of replies end a turn, so that clients can read them while the next ones are made. */
    private static final int REPLY_BYTES = 16 << 10;

    /** A connection with requests. */
    interface Arrival {
        /** Looks at the requests that run next. Returns the database of their keys; -1 if there are none. */
        int preview(RequestPreview into);

        /** Returns the bytes of replies that wait for the turn's end. */
        long serveArrived();

        void failed(Throwable cause);
    }

    private final SharedSection section;
    private final EventLoop loop;
    private final CurrentTurn turns;
    private final LookAhead ahead;
    private final ArrayDeque<Arrival> waiting = new ArrayDeque<>();
    /** The first request may be a {@code MULTI}. */
    private final RequestPreview preview = new RequestPreview(2);

    private final Runnable serveAll = this::serveAll;
    private boolean isServing;

    Arrivals(EventLoop loop, LookAhead ahead, SharedSection section, CurrentTurn turns) {
        this.section = section;
        this.loop = loop;
        this.turns = turns;
        this.ahead = ahead;
    }

    /** Has {@link Arrival#serveArrived} called in this turn. */
    void add(Arrival connection) {
        waiting.add(connection);
        if (waiting.size() == Execution.PREFETCH_MAX) {
            serveAll();
        } else if (waiting.size() == 1) {
            loop.execute(serveAll);
        }
    }

    /** Also before anything that has come later is served. */
    void serveAll() {
        // The end of a turn comes back here when a socket fails.
        if (isServing) {
            return;
        }
        isServing = true;
        section.open();
        try {
            if (waiting.size() > 1) {
                prefetch();
            }
            serveInOrder();
        } finally {
            isServing = false;
            section.close();
        }
    }

    private void serveInOrder() {
        long replyBytes = 0;
        for (Arrival next = waiting.poll(); next != null; next = waiting.poll()) {
            try {
                replyBytes += next.serveArrived();
            } catch (RuntimeException | OutOfMemoryError e) {
                next.failed(e);
            }
            if ((replyBytes >= REPLY_BYTES || turns.isOver()) && !waiting.isEmpty()) {
                replyBytes = 0;
                turns.maybeEndEarly();
            }
        }
    }

    private void prefetch() {
        for (Arrival each : waiting) {
            int database = each.preview(preview);
            if (database >= 0) {
                ahead.gather(preview, database);
            }
        }
        ahead.prefetchGathered();
    }
}
