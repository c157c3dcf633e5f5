package io.ringtail.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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
    private static final long SILENCE_LIMIT_NANOS = 20_000_000_000L;
    private static final long LATENCY_LIMIT_NANOS = 60_000_000_000L;

    /** How many clients send how many requests at once, and the two limits at which they stop. */
    public record Extent(int clients, int pipeline, long requestsMax, double secondsMax) {}

    /** Drives the clients that {@code clients} makes, one for each index of a connection. */
    public LoadResult run(int[] ports, Extent extent, IntFunction<Client> clients) throws IOException {
        try (Selector selector = Selector.open()) {
            return new Run(extent, selector).run(ports, clients);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** One load while it lasts. */
    private static final class Run {
        private final Extent extent;
        private final Selector selector;
        private final Histogram latencies = new Histogram(LATENCY_LIMIT_NANOS, 3);
        private final List<LoadConnection> connections = new ArrayList<>();
        private final Consumer<SelectionKey> ready = this::ready;
        private int active;
        private long unsent;
        private long answered;
        private long stopNanos;
        private long lastReplyNanos;

        Run(Extent extent, Selector selector) {
            this.extent = extent;
            this.selector = selector;
            this.unsent = extent.requestsMax();
        }

        LoadResult run(int[] ports, IntFunction<Client> clients) throws IOException {
            try {
                for (int i = 0; i < extent.clients(); i++) {
                    InetSocketAddress address =
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[i % ports.length]);
                    connections.add(new LoadConnection(address, clients.apply(i), selector));
                }
                long startCpuNanos = cpuNanos();
                long startNanos = System.nanoTime();
                stopNanos = startNanos + (long) (Math.min(extent.secondsMax(), 1e6) * 1e9);
                lastReplyNanos = startNanos;
                active = connections.size();
                for (LoadConnection connection : connections) {
                    send(connection, System.nanoTime());
                }
                while (active > 0) {
                    selector.select(ready, SELECT_MILLIS);
                    if (System.nanoTime() - lastReplyNanos > SILENCE_LIMIT_NANOS) {
                        throw new IOException("no reply for " + SILENCE_LIMIT_NANOS / 1_000_000_000 + " s, "
                                + active + " connections wait");
                    }
                }
                return result(startNanos, cpuNanos() - startCpuNanos);
            } finally {
                for (LoadConnection connection : connections) {
                    connection.close();
                }
            }
        }

        /** CPU time of this thread. */
        private static long cpuNanos() {
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }

        private LoadResult result(long startNanos, long spentCpuNanos) {
            long missing = 0;
            for (LoadConnection connection : connections) {
                missing += connection.missing();
            }
            return new LoadResult(
                    answered,
                    (lastReplyNanos - startNanos) / 1e9,
                    latencies.getValueAtPercentile(50) / 1e3,
                    latencies.getValueAtPercentile(99) / 1e3,
                    latencies.getValueAtPercentile(99.9) / 1e3,
                    missing,
                    (double) spentCpuNanos / Math.max(1, lastReplyNanos - startNanos));
        }

        private void ready(SelectionKey key) {
            LoadConnection connection = (LoadConnection) key.attachment();
            try {
                int count = connection.ready();
                if (count > 0) {
                    long nowNanos = System.nanoTime();
                    answered(count, nowNanos - connection.sinceNanos(), nowNanos);
                    if (connection.isFree()) {
                        send(connection, nowNanos);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Sends the next batch, or ends the client when there is none. */
        private void send(LoadConnection connection, long nowNanos) throws IOException {
            int count = take(nowNanos);
            if (count == 0) {
                connection.close();
                active--;
            } else {
                connection.send(count, nowNanos);
            }
        }

        /** How many requests a connection may send now. */
        private int take(long nowNanos) {
            if (nowNanos - stopNanos >= 0) {
                return 0;
            }
            int count = (int) Math.min(extent.pipeline(), unsent);
            unsent -= count;
            return count;
        }

        private void answered(int count, long nanos, long nowNanos) {
            answered += count;
            lastReplyNanos = nowNanos;
            latencies.recordValueWithCount(Math.min(nanos, LATENCY_LIMIT_NANOS), count);
        }
    }
}
