package io.ringtail.simulation;

import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.check.History;
import io.ringtail.simulation.check.Operation;
import io.ringtail.simulation.check.Operation.Kind;
import io.ringtail.simulation.check.Operation.Outcome;
import io.ringtail.simulation.check.Version;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A client: one connection to one node at a time, one request at a time, with some thought in between. What it asks for
 * and is told goes into the {@link History}.
 *
 * <p>A node that is off refuses the connection, which is no operation. A node that dies under a request, or does not
 * answer in time, leaves its outcome unknown.
 *
 * <p>Confined to the world's thread.
 */
final class SimulatedClient {
    private static final long TIMEOUT_MILLIS = 8_000;
    private static final long WAY_MIN_NANOS = 50_000;
    private static final long WAY_SPREAD_NANOS = 200_000;
    /** One request in so many goes to another node than the one before. */
    private static final int MOVES_ONE_IN = 5;

    private static final int WRITES_BLINDLY_ONE_IN = 4;
    private static final int CONTEXTS_FORGOTTEN_ONE_IN = 2;
    private static final int DELETES_SETS_ONE_IN = 8;
    private static final String NOTHING = "there is nothing to remove";

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Workload workload;
    private final History history;
    private final RandomGenerator random;
    private final int number;
    /** By key, what this client has last read of those that keep siblings. */
    private final Map<String, Seen> seen = new HashMap<>();
    private int nodeIndex;
    private @Nullable Pending pending;
    private boolean stopped;

    /** Siblings that were read, and the context that stands for them. */
    private record Seen(List<String> values, @Nullable String context) {}

    private static final Seen NOTHING_SEEN = new Seen(List.of(), null);

    SimulatedClient(SimulatedWorld world, SimulatedCluster cluster, Workload workload, History history, int number) {
        this.world = world;
        this.cluster = cluster;
        this.workload = workload;
        this.history = history;
        this.random = world.newRandom();
        this.number = number;
        this.nodeIndex = random.nextInt(cluster.size());
        cluster.onCrash(this::connectionsBreak);
    }

    /** Asks again and again, until {@link #stop}. */
    void run() {
        if (stopped) {
            return;
        }
        if (random.nextInt(MOVES_ONE_IN) == 0) {
            nodeIndex = random.nextInt(cluster.size());
        }
        Workload.Wish wish = workload.next(random, world.nowNanos());
        if (ask(wish, nodeIndex, unused -> thinkAndRun())) {
            return;
        }
        nodeIndex = random.nextInt(cluster.size());
        thinkAndRun();
    }

    private void thinkAndRun() {
        world.after(random.nextLong(workload.thoughtNanos(world.nowNanos())), this::run);
    }

    /** No further requests; the one under way goes on. */
    void stop() {
        stopped = true;
    }

    boolean isIdle() {
        return pending == null;
    }

    /**
     * Makes one request, now, and tells when it is over.
     *
     * @return false when the node is off
     */
    boolean ask(Workload.Wish wish, int coordinator, Consumer<Operation> whenOver) {
        SimulatedNode node = cluster.node(coordinator);
        if (node == null || !node.isReady()) {
            return false;
        }
        List<Operation> operations = new ArrayList<>();
        Seen context = wish.kind() != Kind.WRITE_SIBLING
                ? null
                : !Workload.isSet(wish.key()) ? drawContext(wish.key()) : wish.value() == null ? drawMember(wish.key()) : NOTHING_SEEN;
        operations.add(invoke(wish, coordinator, context));
        for (Workload.Wish other : wish.also()) {
            operations.add(invoke(other, coordinator, null));
        }
        Pending mine = new Pending(wish, operations, node, cluster.machine(coordinator), whenOver);
        pending = mine;
        Entrance entrance = node.entrance(number);
        List<List<String>> requests = requests(wish, operations.getFirst().request().expireAtMillis(), context);
        entrance.loop().arrive(wayNanos(), () -> {
            Supplier<@Nullable Version> written = entrance.versionOfNextWrite();
            entrance.ask(wish.level(), requests, reply -> mine.replied(reply, written));
        });
        world.afterMillis(TIMEOUT_MILLIS, () -> mine.end(Outcome.UNKNOWN, null, null, "no answer"));
        return true;
    }

    private Operation invoke(Workload.Wish wish, int coordinator, @Nullable Seen context) {
        return history.invoke(
                new Operation.Request(
                        number,
                        wish.kind(),
                        wish.key(),
                        wish.value(),
                        expireAt(wish),
                        coordinator,
                        workload.quorum(wish, coordinator),
                        context == null ? null : context.values),
                world.nowNanos());
    }

    /** Which member to remove: one that it has seen; null for the whole set. */
    private @Nullable Seen drawMember(String key) {
        Seen last = seen.get(key);
        return last == null || last.values.isEmpty() || random.nextInt(DELETES_SETS_ONE_IN) == 0
                ? null
                : new Seen(List.of(last.values.get(random.nextInt(last.values.size()))), null);
    }

    /**
     * What to say that it has seen: most often what it has last read, which may have been long ago; now and then
     * nothing. One that is used again makes a sibling of what it was used for before.
     */
    private @Nullable Seen drawContext(String key) {
        Seen last = seen.get(key);
        if (random.nextInt(CONTEXTS_FORGOTTEN_ONE_IN) == 0) {
            seen.remove(key);
        }
        return random.nextInt(WRITES_BLINDLY_ONE_IN) == 0 ? null : last;
    }

    private long expireAt(Workload.Wish wish) {
        return wish.livesMillis() == 0
                ? 0
                : SimulatedClock.WORLD_BEGINS_MILLIS + world.nowNanos() / 1_000_000 + wish.livesMillis();
    }

    /** The reply to the last of these requests is the answer. */
    private List<List<String>> requests(Workload.Wish wish, long expireAt, @Nullable Seen context) {
        String key = wish.key();
        List<String> expire = List.of("PEXPIREAT", key, Long.toString(expireAt));
        return switch (wish.kind()) {
            case READ -> List.of(List.of("GET", key));
            case WRITE -> List.of(write(wish.also().isEmpty() ? "SET" : "MSET", wish, expireAt, null));
            case DELETE -> List.of(List.of("DEL", key));
            case EXPIRE -> List.of(expire);
            case INCREMENT, COUNT -> List.of(List.of("INCR", key));
            case READ_SIBLINGS -> List.of(List.of("RT.GET", key));
            case READ_SET -> List.of(commandsOf(key).read(key));
            case WRITE_SIBLING -> List.of(Workload.isSet(key)
                    ? changeSet(key, wish.value(), context)
                    : write(wish.value() == null ? "RT.DEL" : "RT.SET", wish, expireAt, context));
            case EXPIRE_SIBLINGS -> Workload.isSet(key)
                    ? List.of(expire)
                    : List.of(List.of("MULTI"), List.of("RT.GET", key), expire, List.of("EXEC"));
            case CLEAR -> List.of(List.of("FLUSHDB"));
        };
    }

    private static List<String> write(String command, Workload.Wish wish, long expireAt, @Nullable Seen context) {
        List<String> words = new ArrayList<>(List.of(command, wish.key()));
        if (wish.value() != null) {
            words.add(wish.padded());
        }
        wish.also().forEach(other -> words.addAll(List.of(other.key(), other.padded())));
        if (context != null && context.context != null) {
            words.addAll(List.of("CONTEXT", context.context));
        }
        if (expireAt != 0) {
            words.addAll(List.of("PXAT", Long.toString(expireAt)));
        }
        return words;
    }

    /** Adds a member, or removes one that was seen, or else the whole set. */
    private List<String> changeSet(String key, @Nullable String added, @Nullable Seen removed) {
        if (added != null) {
            return commandsOf(key).add(key, added);
        }
        return removed == null ? List.of("DEL", key) : commandsOf(key).remove(key, removed.values.getFirst());
    }

    private CollectionCommands commandsOf(String key) {
        return CollectionCommands.of(world.seed(), key);
    }

    private long wayNanos() {
        return WAY_MIN_NANOS + random.nextLong(WAY_SPREAD_NANOS);
    }

    private void connectionsBreak() {
        Pending mine = pending;
        if (mine != null && !mine.answered && (!mine.machine.isOn() || mine.machine.life() != mine.life)) {
            mine.answered = true;
            world.after(wayNanos(), () -> mine.end(Outcome.UNKNOWN, null, null, "the connection broke"));
        }
    }

    /** A request under way: what the node answers travels back. */
    private final class Pending {
        private final Workload.Wish wish;
        private final List<Operation> operations;
        private final SimulatedNode node;
        private final SimulatedMachine machine;
        private final Consumer<Operation> whenOver;
        private final long epoch;
        private final int life;
        private final int jumps;
        private final long wallMillis;
        private boolean answered;
        private boolean over;

        private Pending(
                Workload.Wish wish, List<Operation> operations, SimulatedNode node, SimulatedMachine machine,
                Consumer<Operation> whenOver) {
            this.wish = wish;
            this.operations = operations;
            this.node = node;
            this.epoch = node.epoch();
            this.machine = machine;
            this.whenOver = whenOver;
            this.life = machine.life();
            this.jumps = jumpsOfClocks();
            this.wallMillis = cluster.lowestWallMillis();
        }

        private int jumpsOfClocks() {
            return world.machines().stream().mapToInt(each -> each.clock().jumps()).sum();
        }

        private void answer(Outcome outcome, @Nullable String result, @Nullable Version version, String remark) {
            if (answered && machine.life() == life) {
                throw new IllegalStateException("a node answered twice, the second time " + outcome + " " + remark + ": " + operations);
            }
            answered = true;
            operations.forEach(operation -> operation.epochs(epoch, node.epoch()));
            world.after(wayNanos(), () -> end(outcome, result, version, remark));
        }

        private void end(Outcome outcome, @Nullable String result, @Nullable Version version, String remark) {
            if (over) {
                return;
            }
            over = true;
            pending = null;
            for (Operation operation : operations) {
                history.complete(operation, outcome, result, version, remark, world.nowNanos());
                operation.wall(jumpsOfClocks() == jumps ? wallMillis : 0, cluster.highestWallMillis());
            }
            whenOver.accept(operations.getFirst());
        }

        private void replied(Reply reply, Supplier<@Nullable Version> written) {
            // The expiry of siblings is the last command of a transaction.
            Reply verdict = wish.kind() == Kind.EXPIRE_SIBLINGS && reply instanceof Reply.Array both
                    ? both.elements().getLast()
                    : reply;
            if (verdict instanceof Reply.Failure failure) {
                failed(failure);
            } else if (operations.getFirst().request().removesOrEnds() && ((Reply.Int) verdict).value() == 0) {
                answer(Outcome.REFUSED, null, null, NOTHING);
            } else {
                succeeded(reply, written);
            }
        }

        private void failed(Reply.Failure failure) {
            if (failure.text().contains("internal error")) {
                throw new IllegalStateException("the server has a bug: its log says which");
            }
            boolean isUndone = switch (failure.prefix()) {
                case "NOREPLICAS" -> wish.kind() != Kind.CLEAR && wish.also().isEmpty();
                case "CLUSTERDOWN" -> true;
                default -> false;
            };
            answer(isUndone ? Outcome.REFUSED : Outcome.UNKNOWN, null, null, failure.text());
        }

        private void succeeded(Reply reply, Supplier<@Nullable Version> written) {
            String result = null;
            Version version = null;
            switch (wish.kind()) {
                case READ -> {
                    if (reply instanceof Reply.Bulk value) {
                        result = Workload.unpadded(value.text());
                        version = history.versions().get(value.text());
                    }
                }
                case WRITE -> {
                    version = wish.also().isEmpty() ? written.get() : null;
                    if (version != null) {
                        history.versions().put(wish.padded(), version);
                    }
                }
                case DELETE -> version = written.get();
                case INCREMENT, COUNT -> result = Long.toString(((Reply.Int) reply).value());
                case READ_SIBLINGS -> remember(siblingsOf(reply));
                case READ_SET -> remember(new Seen(commandsOf(wish.key()).members(reply), null));
                case EXPIRE_SIBLINGS -> {
                    if (reply instanceof Reply.Array both) {
                        operations.getFirst().siblings(siblingsOf(both.elements().getFirst()).values);
                    }
                }
                case EXPIRE, WRITE_SIBLING, CLEAR -> {}
            }
            answer(Outcome.OK, result, version, "");
        }

        private void remember(Seen found) {
            operations.getFirst().siblings(found.values);
            seen.compute(wish.key(), (_, _) -> found.equals(NOTHING_SEEN) ? null : found);
        }
    }

    /** A reply to {@code RT.GET} has the context and then the values. */
    private static Seen siblingsOf(Reply reply) {
        if (!(reply instanceof Reply.Array array) || array.elements().isEmpty()) {
            return NOTHING_SEEN;
        }
        List<String> parts = array.elements().stream().map(part -> ((Reply.Bulk) part).text()).toList();
        return new Seen(parts.subList(1, parts.size()), parts.getFirst());
    }
}
