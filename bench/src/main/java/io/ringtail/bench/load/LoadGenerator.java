package io.ringtail.bench.load;

import io.ringtail.bench.load.LoadConnections.Connection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/**
 * The driver of our own: one thread, one selector, requests encoded beforehand, replies counted in place, so that one
 * core can ask more than a server on another can answer.
 *
 * <p>A closed loop, as redis-benchmark's: each connection sends a batch, waits for all its replies, sends the next.
 * The latency of a reply is the time from the sending of its batch to the reading of its bytes. Confined to the
 * thread that calls {@link #run}, at whose end all connections are closed.
 */
public final class LoadGenerator {
    private static final long SELECT_MILLIS = 200;
    private static final long LATENCY_LIMIT_NANOS = 60_000_000_000L;

    /** How many clients send how many requests at once, and the two limits at which they stop. */
    public record Extent(int clients, int pipeline, long requestsMax, double secondsMax) {}

    private final Extent extent;
    private final Histogram latencies = new Histogram(LATENCY_LIMIT_NANOS, 3);
    private long unsent;
    private long stopNanos;
    private long lastReplyNanos;

    private LoadGenerator(Extent extent) {
        this.extent = extent;
        this.unsent = extent.requestsMax();
    }

    /** Drives the clients that {@code clients} makes, one for each index of a connection. */
    public static LoadResult run(int[] ports, Extent extent, IntFunction<Client> clients) throws IOException {
        return run(ports, extent, clients, 0);
    }

    /** The same, where each request publishes a message to so many subscribers of the channel {@code news}. */
    public static LoadResult run(int[] ports, Extent extent, IntFunction<Client> clients, int subscribers)
            throws IOException {
        LoadGenerator generator = new LoadGenerator(extent);
        try (LoadConnections connections = new LoadConnections(generator::answered)) {
            connections.connect(ports, extent.clients(), clients);
            connections.subscribe(ports, subscribers);
            return generator.drive(connections);
        }
    }

    private LoadResult drive(LoadConnections connections) throws IOException {
        long startCpuNanos = cpuNanos();
        long startNanos = System.nanoTime();
        stopNanos = startNanos + (long) (Math.min(extent.secondsMax(), 1e6) * 1e9);
        lastReplyNanos = startNanos;
        for (Connection connection : connections.all()) {
            maybeSend(connection, System.nanoTime());
        }
        while (!connections.areIdle()) {
            connections.select(SELECT_MILLIS);
            LoadConnections.requireLife(System.nanoTime() - lastReplyNanos);
        }
        long nanos = System.nanoTime() - startNanos;
        return new LoadResult(
                latencies.getTotalCount(),
                nanos / 1e9,
                latencies.getValueAtPercentile(50) / 1e3,
                latencies.getValueAtPercentile(99) / 1e3,
                latencies.getValueAtPercentile(99.9) / 1e3,
                connections.all().stream().mapToLong(connection -> connection.client.missing()).sum(),
                (double) (cpuNanos() - startCpuNanos) / Math.max(1, nanos));
    }

    /** CPU time of this thread. */
    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private void answered(Connection connection, int count) throws IOException {
        if (count > 0) {
            lastReplyNanos = System.nanoTime();
            long nanos = lastReplyNanos - connection.sinceNanos;
            latencies.recordValueWithCount(Math.min(nanos, LATENCY_LIMIT_NANOS), count);
            maybeSend(connection, lastReplyNanos);
        }
    }

    /** Sends the next batch, if there is one and the last one is answered. */
    private void maybeSend(Connection connection, long nowNanos) throws IOException {
        int count = (int) Math.min(extent.pipeline(), unsent);
        if (connection.isFree() && count > 0 && nowNanos - stopNanos < 0) {
            unsent -= count;
            connection.send(count, nowNanos);
        }
    }
}
