package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.CollectionCommands;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Production nodes that have become one cluster in a simulated world, without faults but those that a test makes, and
 * keys {@code k0}, {@code k1} and so on.
 *
 * <p>Made by tests, which close it. Confined to one thread.
 */
final class FormedCluster implements AutoCloseable {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long APART_MILLIS = 300;
    private static final long FORMING_SECONDS = 8;

    final SimulatedWorld world;
    final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<NodeFactory.Setup> setups = new ArrayList<>();
    private final int keys;
    private final Program program;
    private boolean hurries;
    private final Mending mending;
    private final Set<Flaw> flaws;
    private final List<Keyspace> keyspaces;

    FormedCluster(long seed, int count, int keys, Mending mending, Set<Flaw> flaws, List<Keyspace> keyspaces) {
        this(seed, count, keys, mending, flaws, keyspaces, Program.DURABLE);
    }

    FormedCluster(
            long seed, int count, int keys, Mending mending, Set<Flaw> flaws, List<Keyspace> keyspaces,
            Program program) {
        this.program = program;
        this.world = new SimulatedWorld(seed);
        this.keys = keys;
        this.mending = mending;
        this.flaws = flaws;
        this.keyspaces = keyspaces;
        for (int i = 0; i < count; i++) {
            world.afterMillis(i * APART_MILLIS, make(0)::start);
        }
        runFor(FORMING_SECONDS);
        assertThat(nodes).as("seed %d", seed).allMatch(SimulatedNode::isReady);
    }

    private SimulatedNode make(long clockAheadMillis) {
        List<String> contacts = nodes.isEmpty() ? List.of() : List.of(world.machines().getFirst().host());
        setups.add(new NodeFactory.Setup(
                world.addMachine(clockAheadMillis, 0), contacts, 1, keyspaces, _ -> {},
                mending, flaws, program));
        nodes.add(new RunningNodeFactory().create(setups.getLast()));
        return nodes.getLast();
    }

    /** Starts one more, which joins. */
    void add() {
        add(0);
    }

    /** Starts one more, whose clock is wrong. */
    void add(long clockAheadMillis) {
        make(clockAheadMillis).start();
    }

    /** From now on time passes only until the answers have come, and not for three seconds. */
    FormedCluster hurrying() {
        hurries = true;
        return this;
    }

    ClusterNode node(int index) {
        return ((RunningNode) nodes.get(index)).node();
    }

    /** Changes the topology through the first node. */
    ChangeOutcome change(UnaryOperator<Topology> change) {
        return change(change, false);
    }

    ChangeOutcome change(UnaryOperator<Topology> change, boolean isForced) {
        List<ChangeOutcome> outcomes = new ArrayList<>();
        node(0).membership().propose(change, isForced, outcomes::add);
        runFor(1);
        return outcomes.getFirst();
    }

    void runFor(long seconds) {
        world.runUntil(world.nowNanos() + seconds * SECOND_NANOS);
    }

    /** Asks about every key through one node, all at once; what came of it, within seconds. */
    private List<String> askAll(
            int through, ConsistencyLevel level, Function<String, List<String>> request,
            BiFunction<String, Reply, String> meaning) {
        List<String> answers = new ArrayList<>();
        Entrance entrance = nodes.get(through).entrance(0);
        for (int i = 0; i < keys; i++) {
            String key = "k" + i;
            Outcome outcome = new Outcome(answers, reply -> meaning.apply(key, reply));
            entrance.loop().execute(() -> entrance.ask(level, List.of(request.apply(key)), outcome));
        }
        for (int step = 0; step < 60 && !(hurries && answers.size() == keys); step++) {
            world.runUntil(world.nowNanos() + SECOND_NANOS / 20);
        }
        assertThat(answers).hasSize(keys);
        return answers;
    }

    /** Sends a command for every key, which stands in for {@code %s}; the replies as text. */
    List<String> askAll(int through, String command) {
        return askAll(
                through, ConsistencyLevel.QUORUM, key -> List.of(command.replace("%s", key).split(" ")),
                (_, reply) -> reply instanceof Reply.Int number ? "" + number.value() : "OK");
    }

    void writeAll(ConsistencyLevel level) {
        assertThat(askAll(0, level, key -> List.of("SET", key, key), (_, _) -> "OK")).containsOnly("OK");
    }

    void deleteAll(int through, ConsistencyLevel level) {
        assertThat(askAll(through, level, key -> List.of("DEL", key), (_, reply) -> "" + ((Reply.Int) reply).value()))
                .containsOnly("1");
    }

    /** Makes every key a set of a few members. */
    void fillAll(int members, ConsistencyLevel level) {
        for (int i = 0; i < members; i++) {
            String member = "k" + i;
            assertThat(askAll(0, level, key -> commandsOf(key).add(key, member), (_, _) -> "OK")).containsOnly("OK");
        }
    }

    /** {@code "3 members"} or the like, or why there is no answer, of every key. */
    List<String> readAllSets(int through, ConsistencyLevel level) {
        return askAll(
                through, level, key -> commandsOf(key).read(key),
                (key, reply) -> commandsOf(key).members(reply).size() + " members");
    }

    private CollectionCommands commandsOf(String key) {
        return CollectionCommands.of(world.seed(), key);
    }

    /** {@code "a value"}, {@code "nothing"}, or why there is no answer, of every key. */
    List<String> readAll(int through, ConsistencyLevel level) {
        return askAll(
                through, level, key -> List.of("GET", key),
                (_, reply) -> reply instanceof Reply.Bulk ? "a value" : "nothing");
    }

    /** Cuts the power of a node. */
    void crash(int index) {
        world.machines().get(index).crash(true);
        nodes.get(index).crash();
    }

    /** Starts a node that has crashed, on what its disk holds. */
    void restart(int index) {
        world.machines().get(index).switchOn();
        nodes.set(index, new RunningNodeFactory().create(setups.get(index)));
        nodes.get(index).start();
    }

    /** Cuts the power of a node, which comes back a second later with another disk. */
    void comeBack(int index, SimulatedFileSystem disk) {
        crash(index);
        world.machines().get(index).replaceDisk(disk);
        runFor(1);
        restart(index);
    }

    /** Cuts the link between two nodes, in both directions, or makes it whole. */
    void cut(int one, int other, boolean cut) {
        List<SimulatedMachine> machines = world.machines();
        world.network().cut(machines.get(one), machines.get(other), cut);
        world.network().cut(machines.get(other), machines.get(one), cut);
    }

    @Override
    public void close() {
        for (int i = 0; i < nodes.size(); i++) {
            if (world.machines().get(i).isOn()) {
                nodes.get(i).close();
            }
        }
    }
}
