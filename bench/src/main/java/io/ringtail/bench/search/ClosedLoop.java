package io.ringtail.bench.search;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that each send a request, wait for its reply and send the next. Each has a thread, so that the same driver
 * serves any protocol and can read whole replies. Stateless; its threads have ended when it returns.
 */
public final class ClosedLoop {
    /** A client with its connection. Confined to one thread. */
    public record Asker(Request request, Closeable connection) {}

    /** Sends the request that has a number, and checks its reply. */
    public interface Request {
        void send(int number) throws IOException;
    }

    /** Makes a client with a connection of its own. */
    public interface Connector {
        Asker connect() throws IOException;
    }

    private ClosedLoop() {}

    /** Returns the requests a second of all clients together. The time to connect does not count. */
    static double rate(Connector connector, int clients, double seconds) throws IOException {
        List<Asker> askers = new ArrayList<>();
        try {
            while (askers.size() < clients) {
                askers.add(connector.connect());
            }
            AtomicInteger sent = new AtomicInteger();
            long startNanos = System.nanoTime();
            List<RepeatedTask> tasks = askers.stream()
                    .map(asker -> new RepeatedTask(() -> asker.request().send(sent.getAndIncrement())))
                    .toList();
            RepeatedTask.pause(seconds);
            RepeatedTask.closeAll(tasks);
            return sent.get() / Testbed.secondsSince(startNanos);
        } finally {
            for (Asker asker : askers) {
                asker.connection().close();
            }
        }
    }
}
