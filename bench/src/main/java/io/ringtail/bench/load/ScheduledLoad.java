package io.ringtail.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * An open loop: batches of requests are due at a fixed rate, however fast the server answers. A batch takes a free
 * connection, as from an application's pool, or waits for one. Its latency counts from the moment it was due, so a
 * pause of the server counts for every request that falls into it (no <i>coordinated omission</i>).
 *
 * <p>The thread never sleeps, and needs a core of its own. Schedule and latencies go by a {@link DriverClock}, so its
 * own pauses do not count against the server. Confined to the thread that calls {@link #run}.
 */
public final class ScheduledLoad {
    private static final long SILENCE_LIMIT_NANOS = 20_000_000_000L;

    /** @param rate requests a second, of all clients together */
    public record Schedule(int clients, int pipeline, double rate, double seconds) {}

    private final Schedule schedule;
    private final DriverClock clock;
    private final Waits waits;
    private final List<LoadConnection> connections = new ArrayList<>();
    private final ArrayDeque<LoadConnection> free = new ArrayDeque<>();
    private final Consumer<SelectionKey> ready = this::ready;
    private long lastReplyNanos;

    ScheduledLoad(Schedule schedule, DriverClock clock) {
        this.schedule = schedule;
        this.clock = clock;
        waits = new Waits(schedule.seconds);
    }

    /** Drives the clients that {@code clients} makes, one for each index of a connection. */
    public static Waits run(int[] ports, Schedule schedule, IntFunction<Client> clients) throws IOException {
        return new ScheduledLoad(schedule, new DriverClock(System::nanoTime)).run(ports, clients);
    }

    Waits run(int[] ports, IntFunction<Client> clients) throws IOException {
        try (Selector selector = Selector.open()) {
            for (int i = 0; i < schedule.clients; i++) {
                InetSocketAddress address =
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[i % ports.length]);
                connections.add(new LoadConnection(address, clients.apply(i), selector));
            }
            free.addAll(connections);
            drive(selector);
            return waits;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            for (LoadConnection connection : connections) {
                connection.close();
            }
        }
    }

    private void drive(Selector selector) throws IOException {
        double periodNanos = 1e9 * schedule.pipeline / schedule.rate;
        long batches = (long) Math.ceil(schedule.seconds * schedule.rate / schedule.pipeline);
        long sent = 0;
        clock.start();
        while (sent < batches || free.size() < connections.size()) {
            while (sent < batches && !free.isEmpty() && sent * periodNanos <= clock.nanos()) {
                free.remove().send(schedule.pipeline, (long) (sent++ * periodNanos));
            }
            selector.selectNow(ready);
            if (free.size() == connections.size()) {
                lastReplyNanos = clock.nanos();
            } else if (clock.nanos() - lastReplyNanos > SILENCE_LIMIT_NANOS) {
                throw new IOException("no reply for " + SILENCE_LIMIT_NANOS / 1_000_000_000 + " s");
            }
        }
        waits.ended(clock.pausedNanos());
    }

    private void ready(SelectionKey key) {
        LoadConnection connection = (LoadConnection) key.attachment();
        int count;
        try {
            count = connection.ready();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long nowNanos = clock.nanos();
        if (count > 0) {
            lastReplyNanos = nowNanos;
            waits.add(connection.sinceNanos(), nowNanos - connection.sinceNanos(), count);
            if (connection.isFree()) {
                free.add(connection);
            }
        }
    }
}
