package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.Connections.Connection;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Clients that send deep pipelines to one or two {@linkplain HotKey hot keys}, at all nodes. They also add to a counter
 * by {@code WATCH}, {@code GET} and {@code SET}. In every second run, commands also use counters of other slots,
 * which have writers of their own.
 *
 * <p>Plain {@code SET}s do not order themselves. So a pipeline sends them to a private key in the slot of a hot key,
 * mixed with increments and reads. That history ends before its first write of unknown outcome.
 *
 * <p>Confined to the world's thread.
 */
final class HotKeyClients implements StrictWorkload {
    private static final long PATIENCE_MILLIS = 400;
    private static final int SWAP_ATTEMPTS_MAX = 6;
    private static final int SIDE_COUNTERS = 8;

    private final SimulatedWorld world;
    private final Connections connections;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final List<HotKey> keys = new ArrayList<>();
    private final List<HotKey> sideCounters = new ArrayList<>();
    private final List<Family> privateKeys = new ArrayList<>();

    /** Of four pieces of work on a counter, how many use {@code WATCH}. */
    private final int swapsInFour;

    private int unread;

    HotKeyClients(SimulatedWorld world, Connections connections, Pacing pacing) {
        this.world = world;
        this.connections = connections;
        this.pacing = pacing;
        random = world.newRandom();
        swapsInFour = random.nextInt(4);
        for (int i = random.nextInt(2); i >= 0; i--) {
            HotKey.Type type = random.nextInt(4) == 0
                    ? HotKey.Type.COUNTER
                    : HotKey.Type.values()[random.nextInt(HotKey.Type.values().length)];
            // Two keys share their slot in every third run.
            String name = "{hot" + random.nextInt(3) + "}" + type.name().toLowerCase(Locale.ROOT) + i;
            keys.add(new HotKey(name, type, connections, random));
        }
        for (int i = random.nextBoolean() ? SIDE_COUNTERS : 0; i > 0; i--) {
            sideCounters.add(new HotKey("side" + i, HotKey.Type.COUNTER, connections, random));
        }
    }

    @Override
    public void addClient() {
        pacing.repeat(PATIENCE_MILLIS, pacing::nanosToBeat, (connection, over) -> {
            HotKey key = drawKey();
            if (key.type == HotKey.Type.COUNTER && random.nextInt(4) < swapsInFour) {
                swap(connection, key, SWAP_ATTEMPTS_MAX, _ -> over.run());
            } else {
                connection.sendLast(nextPipeline(connection, key), over);
            }
        });
    }

    private HotKey drawKey() {
        return keys.get(random.nextInt(keys.size()));
    }

    private List<Command> nextPipeline(Connection connection, HotKey first) {
        int depth = pacing.drawDepth();
        if (!sideCounters.isEmpty() && random.nextBoolean()) {
            return Stream.generate(() -> nextWithSideCounter(first))
                    .limit(depth)
                    .toList();
        }
        if (random.nextInt(4) != 0) {
            return Stream.generate(() -> (random.nextInt(4) == 0 ? drawKey() : first).next())
                    .limit(depth)
                    .toList();
        }
        String name = first.name + ":private" + privateKeys.size();
        Family family = new Family(name, new StrictCommands(StrictCommands.Kind.COUNTER, name, random));
        privateKeys.add(family);
        AtomicBoolean isInDoubt = new AtomicBoolean();
        List<Command> pipeline = new ArrayList<>();
        while (pipeline.size() < depth) {
            pipeline.add(
                    random.nextBoolean()
                            ? first.next()
                            : untilDoubt(
                                    family.add(family.commands.next(), connection.toString(), world.nowNanos()),
                                    isInDoubt));
        }
        return pipeline;
    }

    private Command nextWithSideCounter(HotKey key) {
        HotKey counter = sideCounters.get(random.nextInt(sideCounters.size()));
        return random.nextInt(8) == 0 ? counter.next() : key.after(counter);
    }

    private List<HotKey> allKeys() {
        return Stream.concat(keys.stream(), sideCounters.stream()).toList();
    }

    /** From the first unknown outcome on, commands count as refused, which takes them out of their history. */
    private static Command untilDoubt(Command command, AtomicBoolean isInDoubt) {
        return new Command(command.lines(), result -> {
            isInDoubt.compareAndSet(false, result.status() == Result.Status.UNKNOWN);
            command.then()
                    .accept(isInDoubt.get() ? new Result(Result.Status.REFUSED, result.text(), result.span()) : result);
        });
    }

    /** Adds one to a counter by compare-and-set. {@code over} is told whether that has succeeded. */
    private void swap(Connection connection, HotKey counter, int attempts, Consumer<Boolean> over) {
        List<Result> results = new ArrayList<>();
        Command watch = new Command("WATCH " + counter.name, results::add);
        connection.send(List.of(watch, noting(counter.get(), results)), () -> {
            if (!results.stream().allMatch(Result::isAnswered)) {
                release(connection, () -> over.accept(false));
                return;
            }
            connection.send(List.of(noting(counter.compareAndSet(results.getLast()), results)), () -> {
                Result result = results.getLast();
                if (result.text().equals(Result.NIL) && attempts > 1) {
                    swap(connection, counter, attempts - 1, over);
                } else {
                    release(connection, () -> over.accept(result.text().equals("OK")));
                }
            });
        });
    }

    private static Command noting(Command command, List<Result> results) {
        return new Command(command.lines(), command.then().andThen(results::add));
    }

    private static void release(Connection connection, Runnable then) {
        connection.sendLast(List.of(new Command("UNWATCH", _ -> {})), then);
    }

    @Override
    public void stop() {
        unread = allKeys().size();
        connections.whenIdle(() -> allKeys().forEach(this::useLast));
    }

    /** With no rival left, a compare-and-set has to succeed. */
    private void useLast(HotKey key) {
        Runnable readLast = () -> pacing.insist(key::readAll, _ -> unread--);
        if (key.type != HotKey.Type.COUNTER) {
            pacing.insist(key::next, _ -> readLast.run());
            return;
        }
        pacing.later(connection -> swap(connection, key, 1, hasSucceeded -> {
            if (hasSucceeded) {
                readLast.run();
            } else {
                useLast(key);
            }
        }));
    }

    @Override
    public boolean isDone() {
        return unread == 0;
    }

    @Override
    public List<Violation> check() {
        List<Violation> violations = new ArrayList<>();
        if (isDone()) {
            allKeys().forEach(key -> violations.addAll(key.check()));
            privateKeys.forEach(family -> violations.addAll(family.check()));
        }
        return violations;
    }
}
