package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.Connections.Connection;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** When the clients of a strict run send, and to which node. Confined to the world's thread. */
final class Pacing {
    static final int DEPTH_MAX = 64;

    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long BEAT_NANOS = 120 * MILLI;
    private static final long RETRY_MILLIS = 300;

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Connections connections;
    private final RandomGenerator random;
    private boolean isStopped;

    Pacing(SimulatedWorld world, SimulatedCluster cluster, Connections connections) {
        this.world = world;
        this.cluster = cluster;
        this.connections = connections;
        random = world.newRandom();
    }

    /** The number of commands for a deep pipeline. Short pipelines are more common than long ones. */
    int drawDepth() {
        return 1 + random.nextInt(DEPTH_MAX >> random.nextInt(5));
    }

    /** A pause that mostly ends on a beat that all clients share, so that their pipelines meet at the leader. */
    long nanosToBeat() {
        return random.nextInt(4) == 0
                ? random.nextLong(BEAT_NANOS)
                : BEAT_NANOS - world.nowNanos() % BEAT_NANOS + random.nextLong(MILLI);
    }

    /**
     * Has a client do one piece of work after the other, each at some node, until {@link #stop}.
     *
     * @param patienceMillis after which the client goes on with another connection
     * @param work is given a connection, and what to run when it is over
     */
    void repeat(long patienceMillis, Supplier<Long> pauseNanos, BiConsumer<Connection, Runnable> work) {
        if (isStopped) {
            return;
        }
        AtomicBoolean goesOn = new AtomicBoolean();
        Runnable goOn = () -> {
            if (!goesOn.getAndSet(true)) {
                world.after(pauseNanos.get(), () -> repeat(patienceMillis, pauseNanos, work));
            }
        };
        Connection connection = connections.open(random.nextInt(cluster.size()));
        if (connection == null) {
            goOn.run();
        } else {
            world.afterMillis(patienceMillis, goOn);
            work.accept(connection, goOn);
        }
    }

    void stop() {
        isStopped = true;
    }

    /** Soon gives {@code work} a connection to a node that stays. */
    void later(Consumer<Connection> work) {
        world.afterMillis(RETRY_MILLIS, () -> {
            Connection connection = connections.open(cluster.drawStaying(random));
            if (connection == null) {
                later(work);
            } else {
                work.accept(connection);
            }
        });
    }

    /** Sends a command again and again until it is answered, and gives that result to {@code then}. */
    void insist(Supplier<Command> commands, Consumer<Result> then) {
        later(connection -> {
            Command command = commands.get();
            Consumer<Result> next = result -> {
                if (result.isAnswered()) {
                    then.accept(result);
                } else {
                    insist(commands, then);
                }
            };
            connection.sendLast(
                    List.of(new Command(command.lines(), command.then().andThen(next))), () -> {});
        });
    }
}
