package io.ringtail.simulation;

import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.StrictCommands.Asked;
import io.ringtail.simulation.check.Linearizability;
import io.ringtail.simulation.check.Linearizability.Step;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Clients that use counters, locks, queues and accounts at {@code QUORUM}, and keep a history of each family of keys
 * for {@link Linearizability}. Confined to the world's thread.
 */
final class StrictClients {

    /** Their numbers follow those of the other clients. */
    private static final int FIRST_NUMBER = 100;

    private static final long TIMEOUT_MILLIS = 8_000;
    private static final long IMPATIENCE_MILLIS = 100;
    private static final long WAY_NANOS = 100_000;
    private static final int FLUSHES_ONE_IN = 200;

    /** Each write without a reply doubles what the checker may have to try. With so many a family is only read. */
    private static final int UNANSWERED_MAX = 6;

    private static final int STEPS_MAX = 300;

    private static final class Family {
        final String name;
        final StrictCommands commands;
        final List<Step> history = new ArrayList<>();
        int unanswered;

        Family(String name, StrictCommands commands) {
            this.name = name;
            this.commands = commands;
        }
    }

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final RandomGenerator random;
    private final List<Family> families = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();
    private final Map<Step, Runnable> whenCrashed = new LinkedHashMap<>();
    private final Deque<Integer> freeNumbers = new ArrayDeque<>();
    private final String prefix;
    private final int inUse;
    private final boolean flushes;
    private final long thoughtNanos;
    private final List<Step> openFlushes = new ArrayList<>();
    private int nextNumber = FIRST_NUMBER;
    private int answered;
    private int asked;
    private int unread;
    private boolean isStopped;

    StrictClients(SimulatedWorld world, SimulatedCluster cluster, String prefix) {
        this.prefix = prefix;
        this.world = world;
        this.cluster = cluster;
        random = world.newRandom();
        inUse = 1 << random.nextInt(5);
        flushes = random.nextInt(8) == 0;
        thoughtNanos = TimeUnit.MILLISECONDS.toNanos(15L << random.nextInt(3));
        for (int i = 0; i < inUse; i++) {
            addFamily();
        }
        cluster.onCrash(() -> List.copyOf(whenCrashed.values()).forEach(Runnable::run));
    }

    private void addFamily() {
        StrictCommands.Kind kind = StrictCommands.Kind.values()[random.nextInt(StrictCommands.Kind.values().length)];
        String name = prefix + kind.name().toLowerCase(Locale.ROOT) + families.size() + "." + random.nextInt(100);
        families.add(new Family(name, new StrictCommands(kind, name, random)));
        families.getLast().history.addAll(openFlushes);
    }

    /** Adds a client. One that waits long for a reply goes on with another connection. */
    void run() {
        if (isStopped) {
            return;
        }
        Family family = families.get(families.size() - 1 - random.nextInt(inUse));
        boolean isFull = family.unanswered >= UNANSWERED_MAX || family.history.size() >= STEPS_MAX;
        if (isFull && random.nextInt(20) == 0) {
            addFamily();
        }
        boolean flushesNow = flushes && openFlushes.isEmpty() && random.nextInt(FLUSHES_ONE_IN) == 0;
        Asked next = flushesNow ? StrictCommands.FLUSH : isFull ? family.commands.readAll() : family.commands.next();
        AtomicBoolean goesOn = new AtomicBoolean();
        Runnable goOn = () -> {
            if (!goesOn.getAndSet(true)) {
                world.after(random.nextLong(random.nextInt(3) == 0 ? 4 * thoughtNanos : 1_000_000), this::run);
            }
        };
        world.afterMillis(IMPATIENCE_MILLIS, goOn);
        ask(family, next, random.nextInt(cluster.size()), _ -> goOn.run());
    }

    private void ask(Family family, Asked command, int index, Consumer<Boolean> over) {
        SimulatedNode node = cluster.node(index);
        if (node == null || !node.isReady()) {
            over.accept(false);
            return;
        }
        Step step = new Step("n" + index + " " + command.lines(), command.meaning(), world.nowNanos());
        boolean isFlush = command.equals(StrictCommands.FLUSH);
        (isFlush ? families : List.of(family)).forEach(each -> each.history.add(step));
        openFlushes.addAll(isFlush ? List.of(step) : List.of());
        family.unanswered += command.writes() ? 1 : 0;
        asked++;
        int number = freeNumbers.isEmpty() ? nextNumber++ : freeNumbers.pop();
        Consumer<Reply> end = reply -> {
            if (whenCrashed.remove(step) != null) {
                over.accept(note(family, command, step, reply));
            }
        };
        Reply lost = new Reply.Failure("TIMEOUT");
        whenCrashed.put(step, () -> {
            if (cluster.node(index) != node) {
                end.accept(lost);
            }
        });
        world.afterMillis(TIMEOUT_MILLIS, () -> end.accept(lost));
        Entrance entrance = node.entrance(number);
        List<List<String>> requests =
                Stream.of(command.lines().split(";", -1)).map(line -> List.of(line.split(" ", -1))).toList();
        entrance.loop().arrive(WAY_NANOS, () -> entrance.ask(requests, replies -> world.after(WAY_NANOS, () -> {
            freeNumbers.push(number);
            end.accept(replies.getLast());
        })));
    }

    /** Returns whether the command has succeeded. */
    private boolean note(Family family, Asked command, Step step, Reply reply) {
        String error = reply instanceof Reply.Failure failure ? failure.text() : "";
        if (!error.matches("|(TIMEOUT|MISCONF|NOREPLICAS|CLUSTERDOWN|EXECABORT).*")) {
            violations.add(new Violation("NothingThrows", family.name, step + ": " + error, List.of()));
        }
        if (command.writes() && error.matches("(TIMEOUT|MISCONF).*")) {
            return false;
        }
        family.unanswered -= command.writes() ? 1 : 0;
        openFlushes.remove(step);
        if (error.isEmpty()) {
            step.replied(text(reply), world.nowNanos());
            answered++;
        } else {
            families.forEach(each -> each.history.remove(step));
        }
        return error.isEmpty();
    }

    static String text(Reply reply) {
        return switch (reply) {
            case Reply.Bulk bulk -> new String(bulk.bytes(), StandardCharsets.UTF_8);
            case Reply.Int number -> Long.toString(number.value());
            case Reply.SimpleString simple -> simple.text();
            case Reply.Failure failure -> failure.text();
            case Reply.Array array ->
                    array.elements().stream().map(StrictClients::text).collect(Collectors.joining(" "));
            default -> StrictCommands.NIL;
        };
    }

    /** Has one more command and a last read of each family tried until they succeed. */
    void stop() {
        isStopped = true;
        unread = families.size();
        families.forEach(family -> useLast(family, family.commands::next, () ->
                useLast(family, family.commands::readAll, () -> unread--)));
    }

    private void useLast(Family family, Supplier<Asked> command, Runnable then) {
        world.afterMillis(300, () -> ask(family, command.get(), cluster.drawStaying(random), isDone -> {
            if (isDone) {
                then.run();
            } else {
                useLast(family, command, then);
            }
        }));
    }

    boolean isDone() {
        return unread == 0 && whenCrashed.isEmpty();
    }

    int askedCount() {
        return asked;
    }

    /** @param mayFail whether the run has had faults */
    List<Violation> check(boolean mayFail) {
        if (!isDone() || (!mayFail && answered < asked)) {
            String what = answered + " of " + asked + " commands have succeeded; unread families: " + unread;
            violations.add(new Violation("HealedClusterServes", "strict keys", what, List.of()));
        }
        families.forEach(family -> violations.addAll(Linearizability.check(family.name, family.history)));
        return violations;
    }
}
