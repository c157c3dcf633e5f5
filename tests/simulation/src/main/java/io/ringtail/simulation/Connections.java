package io.ringtail.simulation;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Result.Status;
import io.ringtail.simulation.check.Span;
import io.ringtail.simulation.check.Violation;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The connections of the clients of a strict run. They send pipelines at {@code QUORUM}, and tell what became of each
 * command. A client never loses patience: only the end of its node leaves a command without a reply.
 *
 * <p>Confined to the world's thread.
 */
final class Connections {
    /** Their numbers follow those of the other clients. */
    private static final int FIRST_NUMBER = 100;

    private static final long WAY_NANOS = 100_000;
    private static final Pattern UNKNOWN = Pattern.compile("(TIMEOUT|MISCONF).*");
    private static final Pattern REFUSED = Pattern.compile(
            "(NOREPLICAS|CLUSTERDOWN|EXECABORT|(TRYAGAIN|LOADING) the index|ERR this node cannot write its"
                    + " topology).*");
    private static final Set<String> PROVOKED = Set.of(
            Result.WRONGTYPE,
            Result.HALFWAY,
            Result.TOO_LONG,
            Result.NO_SUCH_KEY,
            Result.NO_SUCH_INDEX,
            Result.DEFINED,
            Result.OVER_QUOTA);

    /**
     * @param lines as {@link Requests} writes them
     * @param then told once, in the order of the pipeline
     */
    record Command(String lines, Consumer<Result> then) {}

    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final Set<Pipeline> underWay = new LinkedHashSet<>();
    private final Deque<Integer> freeNumbers = new ArrayDeque<>();
    private final List<Violation> violations = new ArrayList<>();
    private int nextNumber = FIRST_NUMBER;
    private int pipelines;
    private int sent;
    private int answered;

    Connections(SimulatedWorld world, SimulatedCluster cluster) {
        this.world = world;
        this.cluster = cluster;
        cluster.onCrash(this::endOrphans);
    }

    /** Returns null if the node does not serve. */
    @Nullable
    Connection open(int index) {
        SimulatedNode node = cluster.node(index);
        if (node == null || !node.isReady()) {
            return null;
        }
        return new Connection(index, node, freeNumbers.isEmpty() ? nextNumber++ : freeNumbers.pop());
    }

    /** Ends the pipelines of nodes that have died or left the cluster. */
    void endOrphans() {
        List.copyOf(underWay).stream()
                .filter(pipeline -> pipeline.connection.isBroken())
                .forEach(Pipeline::abandon);
    }

    boolean areIdle() {
        return underWay.isEmpty();
    }

    /** Runs {@code then} as soon as no pipeline is under way. */
    void whenIdle(Runnable then) {
        if (areIdle()) {
            then.run();
        } else {
            world.afterMillis(100, () -> whenIdle(then));
        }
    }

    int sentCount() {
        return sent;
    }

    /** A command that is to fail as a whole, whatever else happens. */
    Command doomed(String lines) {
        return new Command(lines, result -> expect(lines, result, Result.TOO_LONG));
    }

    /** Notes a violation if a command was answered in none of the expected ways. */
    void expect(String lines, Result result, String... replies) {
        if (result.isAnswered() && !List.of(replies).contains(result.text())) {
            complain(lines, result.text());
        }
    }

    private void complain(String lines, String reply) {
        violations.add(new Violation("NothingThrows", Requests.brief(lines), "the reply is " + reply, List.of()));
    }

    /** @param mayFail whether the run has had faults, or commands that hold their locks for seconds */
    List<Violation> check(boolean mayFail) {
        List<Violation> all = new ArrayList<>(violations);
        for (Pipeline pipeline : underWay) {
            String lines = Requests.brief(pipeline.commands.get(pipeline.ended).lines);
            String what = "no reply from n" + pipeline.connection.index + " to " + pipeline.span(Span.NEVER);
            all.add(new Violation("HealedClusterServes", lines, what, List.of()));
        }
        if (!mayFail && answered < sent) {
            String what = answered + " of " + sent + " commands have succeeded, in a run without faults";
            all.add(new Violation("HealedClusterServes", "strict keys", what, List.of()));
        }
        return all;
    }

    /** A connection to one life of one node. It has one pipeline at a time. */
    final class Connection {
        private final int index;
        private final SimulatedNode node;
        private final int number;

        private Connection(int index, SimulatedNode node, int number) {
            this.index = index;
            this.node = node;
            this.number = number;
        }

        private boolean isBroken() {
            return cluster.node(index) != node || cluster.isGone(index);
        }

        /** Sends commands in one write. {@code then} runs when all of them have ended. */
        void send(List<Command> commands, Runnable then) {
            new Pipeline(this, commands, then).begin();
        }

        /** The same, and afterwards another client may have the connection. */
        void sendLast(List<Command> commands, Runnable then) {
            send(commands, () -> {
                if (!isBroken()) {
                    freeNumbers.push(number);
                }
                then.run();
            });
        }

        @Override
        public String toString() {
            return "n" + index;
        }
    }

    private final class Pipeline {
        private final Connection connection;
        private final List<Command> commands;
        private final Runnable then;
        private final int id = pipelines++;
        private final long callNanos = world.nowNanos();

        /** For each request, whether it is the last one of its command. */
        private final Deque<Boolean> counts = new ArrayDeque<>();

        private int ended;

        Pipeline(Connection connection, List<Command> commands, Runnable then) {
            this.connection = connection;
            this.commands = commands;
            this.then = then;
        }

        void begin() {
            List<List<String>> requests = new ArrayList<>();
            for (Command command : commands) {
                List<List<String>> ofCommand = Requests.parse(command.lines);
                requests.addAll(ofCommand);
                for (int i = 1; i <= ofCommand.size(); i++) {
                    counts.add(i == ofCommand.size());
                }
            }
            sent += commands.size();
            underWay.add(this);
            Entrance entrance = connection.node.entrance(connection.number);
            entrance.loop()
                    .arrive(
                            WAY_NANOS,
                            () -> entrance.pipeline(ConsistencyLevel.QUORUM, requests, reply -> {
                                if (counts.remove()) {
                                    world.after(WAY_NANOS, () -> replied(reply));
                                }
                            }));
            if (connection.isBroken()) {
                world.after(0, this::abandon);
            }
        }

        private void replied(Reply reply) {
            if (ended == commands.size()) {
                return;
            }
            String text = Result.text(reply);
            if (!(reply instanceof Reply.Failure) || PROVOKED.contains(text)) {
                answered++;
                end(Status.ANSWERED, text);
            } else if (REFUSED.matcher(text).matches()) {
                end(Status.REFUSED, text);
            } else {
                if (!UNKNOWN.matcher(text).matches()) {
                    complain(commands.get(ended).lines, text);
                }
                end(Status.UNKNOWN, text);
            }
        }

        void abandon() {
            while (ended < commands.size()) {
                end(Status.UNKNOWN, "no reply");
            }
        }

        private Span span(long replyNanos) {
            return new Span(callNanos, replyNanos, id, ended);
        }

        private void end(Status status, String text) {
            Result result = new Result(status, text, span(status == Status.UNKNOWN ? Span.NEVER : world.nowNanos()));
            commands.get(ended++).then.accept(result);
            if (ended == commands.size()) {
                underWay.remove(this);
                then.run();
            }
        }
    }
}
