package io.ringtail.simulation.scale;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.protocol.client.Reply;
import io.ringtail.simulation.Entrance;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.node.NodeSizes;
import io.ringtail.simulation.node.NodeWaits;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedNetwork;
import io.ringtail.simulation.world.SimulatedWorld;
import io.ringtail.simulation.world.TurnCosts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.LongStream;

/**
 * A cluster with data whose nodes have joined one by one, and the clients that keep it busy.
 * Confined to one thread.
 */
public final class GrownCluster implements AutoCloseable {
    private static final TurnCosts COSTS = TurnCosts.OF_SERVER;
    private static final long CLIENT_TRIP_NANOS = 600_000;
    private static final long STEP_MILLIS = 100;
    private static final long REST_MILLIS = 1100;
    private static final long PATIENCE_MILLIS = 600_000;

    /** The connection of this class's own questions. Those of clients have the numbers from 1 on. */
    private static final int OPERATOR = 0;

    private final SimulatedWorld world = new SimulatedWorld(1, COSTS);
    private final NodeFactory factory = new RunningNodeFactory(NodeWaits.OLD, NodeSizes.OF_SERVER);
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final long[] requests = new long[1 << Byte.SIZE];
    private final int loops;
    private long unsentBatches;
    private long awaitedBatches;

    public GrownCluster() {
        this(1);
    }

    /** @param loops of each node */
    public GrownCluster(int loops) {
        this.loops = loops;
        world.network().lose((_, _, type) -> {
            requests[type]++;
            return false;
        });
        join();
        clear();
    }

    SimulatedWorld world() {
        return world;
    }

    public int size() {
        return nodes.size();
    }

    public long nowMillis() {
        return world.machines().getFirst().clock().millis();
    }

    /** Deletes all data, except for one key. Without data, the next join would lay the cluster out anew. */
    public void clear() {
        Reply ignored = ask(0, "FLUSHALL");
        ignored = ask(0, "SET", "first", "key");
        awaitCalm();
    }

    /** Lets the nodes forget how fast each other has answered under the last load. */
    public void rest() {
        world.runUntil(world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(REST_MILLIS));
    }

    public SimulatedNode node(int index) {
        return nodes.get(index);
    }

    /** The index of the node that clients know by this name. */
    public int indexOf(String host) {
        return world.machines().stream().map(SimulatedMachine::host).toList().indexOf(host);
    }

    /** Returns when each slot is led by its preferred replica, and is in sync. */
    public void growTo(int count) {
        while (nodes.size() < count) {
            join();
        }
        awaitCalm();
    }

    private void awaitCalm() {
        await(
                "leaders and stamps",
                () -> nodes.stream().allMatch(node -> node.leadership().local.isAtRest()) && isInSync());
    }

    private void join() {
        List<String> contacts = nodes.isEmpty()
                ? List.of()
                : List.of(world.machines().getFirst().host());
        SimulatedNode joining = factory.create(new NodeFactory.Setup(
                world.addMachine(0, 0),
                contacts,
                loops,
                List.of(Keyspace.DEFAULT),
                _ -> {},
                Mending.HINTS_AND_REPAIR,
                Set.of(),
                new Program(ProtocolVersion.NEWEST, SyncPolicy.EVERYSEC, false)));
        nodes.add(joining);
        joining.start();
        await(
                "a join",
                () -> nodes.stream().allMatch(node -> node.isReady() && node.epoch() == joining.epoch())
                        && joining.isSettled());
    }

    private boolean isInSync() {
        for (int node = 0; node < nodes.size(); node++) {
            if (!(ask(node, "INFO", "cluster") instanceof Reply.Bulk info)
                    || !info.text().contains("cluster_slots_out_of_sync:0")) {
                return false;
            }
        }
        return true;
    }

    private void await(String what, BooleanSupplier condition) {
        long dueNanos = world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        while (!condition.getAsBoolean()) {
            if (world.nowNanos() > dueNanos) {
                throw new IllegalStateException("a cluster of " + nodes.size() + " waits in vain for " + what);
            }
            world.runUntil(world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(STEP_MILLIS));
        }
    }

    public Reply ask(int node, String... words) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        Entrance entrance = nodes.get(node).entrance(OPERATOR);
        entrance.loop().execute(() -> entrance.ask(ConsistencyLevel.QUORUM, List.of(List.of(words)), reply::complete));
        runUntil(reply::isDone);
        return reply.join();
    }

    /** Every request is answered in the end, if only by an error. */
    private void runUntil(BooleanSupplier isAnswered) {
        while (!isAnswered.getAsBoolean()) {
            world.runUntil(world.nowNanos() + CLIENT_TRIP_NANOS);
        }
    }

    /**
     * Each client sends a batch, waits for its replies, and sends the next.
     *
     * @param operationsEach in one batch
     * @param batchFor the commands of the next batch for a node
     * @throws IllegalStateException if a reply is an error
     */
    public Counts load(int clientsEach, int batches, int operationsEach, IntFunction<List<List<String>>> batchFor) {
        SimulatedNetwork network = world.network();
        SimulatedNetwork.Traffic before = network.traffic();
        long[] handledBefore = handledMessages();
        long loggedBefore = loggedBytes();
        Arrays.fill(requests, 0);
        unsentBatches = batches;
        awaitedBatches = batches;
        for (int client = 0; client < clientsEach * nodes.size(); client++) {
            int node = client % nodes.size();
            send(nodes.get(node).entrance(1 + client / nodes.size()), node, batchFor);
        }
        runUntil(() -> awaitedBatches == 0);
        double operations = (double) batches * operationsEach;
        Map<MessageType, Double> byType = new EnumMap<>(MessageType.class);
        Arrays.stream(MessageType.values())
                .filter(type -> requests[type.code() & 0xFF] > 0)
                .forEach(type -> byType.put(type, requests[type.code() & 0xFF] / operations));
        long[] handled = handledMessages();
        Arrays.setAll(handled, node -> handled[node] - handledBefore[node]);
        SimulatedNetwork.Traffic after = network.traffic();
        return new Counts(
                (after.messages() - before.messages()) / operations,
                (after.batches() - before.batches()) / operations,
                (after.bytes() - before.bytes()) / operations,
                (loggedBytes() - loggedBefore) / operations,
                byType,
                LongStream.of(handled).max().orElseThrow()
                        / LongStream.of(handled).average().orElseThrow());
    }

    private void send(Entrance entrance, int node, IntFunction<List<List<String>>> batchFor) {
        if (unsentBatches == 0) {
            return;
        }
        unsentBatches--;
        List<List<String>> commands = batchFor.apply(node);
        int[] awaited = {commands.size()};
        entrance.loop().arrive(entrance.loop().busyNanos() + CLIENT_TRIP_NANOS, () -> {
            entrance.loop().work(COSTS.socketNanos() + commands.size() * COSTS.commandNanos());
            entrance.pipeline(ConsistencyLevel.QUORUM, commands, reply -> {
                if (reply instanceof Reply.Failure failure) {
                    throw new IllegalStateException("node " + node + " has answered " + failure.text());
                }
                if (--awaited[0] == 0) {
                    entrance.loop().work(COSTS.socketNanos());
                    awaitedBatches--;
                    send(entrance, node, batchFor);
                }
            });
        });
    }

    private long[] handledMessages() {
        return world.machines().stream()
                .mapToLong(world.network()::messagesHandledBy)
                .toArray();
    }

    private long loggedBytes() {
        return nodes.stream()
                .mapToLong(node -> node.store().statistics().logBytesWritten())
                .sum();
    }

    @Override
    public void close() {
        nodes.forEach(SimulatedNode::close);
    }
}
