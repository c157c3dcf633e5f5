package io.ringtail.simulation;

import io.ringtail.simulation.Connections.Command;
import io.ringtail.simulation.Connections.Connection;
import io.ringtail.simulation.StrictCommands.Asked;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Clients that use counters, locks, collections and accounts, each of which is a {@link Family} of keys. In every other run
 * they send pipelines over several families. Confined to the world's thread.
 */
final class FamilyClients implements StrictWorkload {
    private static final long PATIENCE_MILLIS = 100;
    private static final int FLUSHES_ONE_IN = 200;
    private static final int DEPTH_MAX = 12;

    private final SimulatedWorld world;
    private final Pacing pacing;
    private final RandomGenerator random;
    private final List<Family> families = new ArrayList<>();
    private final String prefix;
    private final int inUse;
    private final int depthMax;
    private final boolean flushes;
    private final boolean hasLongCommands;
    private final long thoughtNanos;

    /** A flush that may still take effect. It belongs to the history of every family, also of later ones. */
    private final List<Consumer<Result>> openFlush = new ArrayList<>();

    private long flushNanos;
    private int unread;

    /** @param hasLongCommands whether most families are collections with {@link LongCommands} */
    FamilyClients(SimulatedWorld world, Pacing pacing, String prefix, boolean hasLongCommands) {
        this.hasLongCommands = hasLongCommands;
        this.prefix = prefix;
        this.world = world;
        this.pacing = pacing;
        random = world.newRandom();
        inUse = 1 << random.nextInt(5);
        flushes = random.nextInt(8) == 0;
        depthMax = random.nextBoolean() ? 1 : DEPTH_MAX;
        long thoughtMillis = (depthMax == 1 ? 15L : 45L) * (hasLongCommands ? 3 : 1);
        thoughtNanos = TimeUnit.MILLISECONDS.toNanos(thoughtMillis << random.nextInt(3));
        for (int i = 0; i < inUse; i++) {
            addFamily();
        }
    }

    private void addFamily() {
        families.add(hasLongCommands && random.nextInt(5) != 0 ? newLargeCollections() : newFamily());
        if (!openFlush.isEmpty()) {
            addFlush(families.getLast());
        }
    }

    /** Only keys with a hash tag get inodes. Each family has its own, for its scripts may lock the slot for seconds. */
    private Family newLargeCollections() {
        LargeCollection type = LargeCollection.values()[random.nextInt(LargeCollection.values().length)];
        String name = "large-" + type.name().toLowerCase(Locale.ROOT) + families.size() + "." + random.nextInt(100);
        name = random.nextInt(3) == 0 ? name : "{" + name + "}";
        return new Family(name, new LongCommands(type, name, random));
    }

    private Family newFamily() {
        StrictCommands.Kind kind = StrictCommands.Kind.values()[random.nextInt(StrictCommands.Kind.values().length)];
        String name = prefix + kind.name().toLowerCase(Locale.ROOT) + families.size() + "." + random.nextInt(100);
        name = random.nextInt(3) < (kind.isRenamed() ? 2 : 1)
                ? "{" + prefix + "tag" + random.nextInt(2) + "}" + name
                : name;
        return new Family(name, new StrictCommands(kind, name, random));
    }

    private void addFlush(Family family) {
        openFlush.add(family.add(StrictCommands.FLUSH, "all", flushNanos).then());
    }

    @Override
    public void addClient() {
        pacing.repeat(
                PATIENCE_MILLIS,
                () -> random.nextLong(random.nextInt(3) == 0 ? 4 * thoughtNanos : 1_000_000),
                (connection, over) -> connection.sendLast(nextPipeline(connection), over));
    }

    private List<Command> nextPipeline(Connection connection) {
        families.forEach(Family::beginPipeline);
        if (flushes && openFlush.isEmpty() && random.nextInt(FLUSHES_ONE_IN) == 0) {
            return List.of(flush());
        }
        List<Command> pipeline = new ArrayList<>();
        Family family = drawFamily();
        for (int i = random.nextInt(depthMax); i >= 0; i--) {
            if (family.isCrowded()) {
                family = spareFamily();
            }
            Asked asked = family.isFull() ? family.commands.readAll() : family.commands.next();
            pipeline.add(family.add(asked, connection.toString(), world.nowNanos()));
            family = random.nextBoolean() ? family : drawFamily();
        }
        if (family.isFull() && random.nextInt(20) < pipeline.size()) {
            addFamily();
        }
        return pipeline;
    }

    private Family drawFamily() {
        return families.get(families.size() - 1 - random.nextInt(inUse));
    }

    /** The latest family that is not crowded, which may be a new one. */
    private Family spareFamily() {
        if (families.stream().allMatch(Family::isCrowded)) {
            addFamily();
        }
        return families.reversed().stream()
                .filter(family -> !family.isCrowded())
                .findFirst()
                .orElseThrow();
    }

    private Command flush() {
        flushNanos = world.nowNanos();
        families.forEach(this::addFlush);
        return new Command(StrictCommands.FLUSH.lines(), result -> {
            if (result.status() != Result.Status.UNKNOWN) {
                openFlush.forEach(ofFamily -> ofFamily.accept(result));
                openFlush.clear();
            }
        });
    }

    @Override
    public boolean clearsDatabase() {
        return true;
    }

    @Override
    public void stop() {
        unread = families.size();
        for (Family family : families) {
            pacing.insist(
                    () -> alone(family, family.commands.next()),
                    _ -> pacing.insist(() -> alone(family, family.commands.readAll()), _ -> unread--));
        }
    }

    private Command alone(Family family, Asked asked) {
        family.beginPipeline();
        return family.add(asked, "last", world.nowNanos());
    }

    @Override
    public boolean isDone() {
        return unread == 0;
    }

    @Override
    public List<Violation> check() {
        return families.stream().flatMap(family -> family.check().stream()).toList();
    }
}
