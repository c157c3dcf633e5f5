package io.ringtail.bench.load;

import io.ringtail.bench.load.LoadConnections.Connection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.IntFunction;

/**
 * An open loop: batches of requests are due at a fixed rate, however fast the server answers. A batch takes a free
 * connection, as from an application's pool, or waits for one. Its latency counts from the moment it was due, so a
 * pause of the server counts for every request that falls into it (no <i>coordinated omission</i>).
 *
 * <p>With a core of its own the thread never sleeps, and its {@link DriverClock} leaves its own pauses out. Otherwise it
 * leaves the cores to the server and sleeps, which adds up to a millisecond to a wait. Confined to the thread that calls
 * {@link #run}.
 */
public final class ScheduledLoad {
    /** @param rate requests a second, of all clients together */
    public record Schedule(int clients, int pipeline, double rate, double seconds, boolean hasOwnCore) {}

    private final Schedule schedule;
    private final DriverClock clock;
    private final Waits waits;
    private final ArrayDeque<Connection> free = new ArrayDeque<>();
    private long lastReplyNanos;

    ScheduledLoad(Schedule schedule, DriverClock clock) {
        this.schedule = schedule;
        this.clock = clock;
        waits = new Waits(schedule.seconds);
    }

    /** Drives the clients that {@code clients} makes, one for each index of a connection. */
    public static Waits run(int[] ports, Schedule schedule, IntFunction<Client> clients) throws IOException {
        return new ScheduledLoad(schedule, new DriverClock(System::nanoTime, schedule.hasOwnCore)).run(ports, clients);
    }

    Waits run(int[] ports, IntFunction<Client> clients) throws IOException {
        try (LoadConnections connections = new LoadConnections(this::answered)) {
            connections.connect(ports, schedule.clients, clients);
            free.addAll(connections.all());
            drive(connections);
            return waits;
        }
    }

    private void drive(LoadConnections connections) throws IOException {
        double periodNanos = 1e9 * schedule.pipeline / schedule.rate;
        long batches = (long) Math.ceil(schedule.seconds * schedule.rate / schedule.pipeline);
        long sent = 0;
        clock.start();
        while (sent < batches || !connections.areIdle()) {
            while (sent < batches && !free.isEmpty() && sent * periodNanos <= clock.nanos()) {
                free.remove().send(schedule.pipeline, (long) (sent++ * periodNanos));
            }
            connections.select(schedule.hasOwnCore ? 0 : 1);
            long nowNanos = clock.nanos();
            if (connections.areIdle()) {
                lastReplyNanos = nowNanos;
            }
            LoadConnections.requireLife(nowNanos - lastReplyNanos);
        }
        waits.ended(clock.pausedNanos());
    }

    private void answered(Connection connection, int count) {
        long nowNanos = clock.nanos();
        if (count > 0) {
            lastReplyNanos = nowNanos;
            waits.add(connection.sinceNanos, nowNanos - connection.sinceNanos, count);
            if (connection.isFree()) {
                free.add(connection);
            }
        }
    }
}
