package io.ringtail.simulation.node;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.clock.WallClock;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.engine.Store;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.DataStatistics;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.peer.PeerFaults;
import io.ringtail.server.peer.PeerMetrics;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated node's data as the server's commands know them. What only commands about the server itself ask for is not
 * there. Confined to the world's thread.
 */
final class NodeData implements DataSource, ClusterView {
    private final Store store;
    private final ClusterNode node;
    private final WallClock clock;
    private final Map<EventLoop, NodeClients> loops = new HashMap<>();
    private final PeerFaults faults = new PeerFaults();
    private final PeerMetrics traffic = new PeerMetrics();

    NodeData(Store store, ClusterNode node, WallClock clock) {
        this.clock = clock;
        this.store = store;
        this.node = node;
    }

    /** Says whose a loop is, before it is opened. */
    void add(EventLoop loop, NodeClients clients) {
        loops.put(loop, clients);
    }

    @Override
    public LoopData openLoop(EventLoop loop, Runnable beginTurn) {
        return Objects.requireNonNull(loops.get(loop)).open(beginTurn);
    }

    @Override
    public MemoryBudget memory() {
        return node.options().quorums().memory();
    }

    @Override
    public long wallMillis() {
        return clock.millis();
    }

    /** Commands are timed by the real clock, on which a simulation must not depend. */
    @Override
    public long turnNanosMax() {
        return Long.MAX_VALUE;
    }

    @Override
    public Execution workerExecution() {
        return node.workerExecution();
    }

    /** The loops are told by the {@link RunningNode}. */
    @Override
    public void whenDurable(LongConsumer listener) {}

    @Override
    public @Nullable String writeRefusal() {
        return store.refusal();
    }

    @Override
    public void syncPolicy(String policy) {}

    @Override
    public void flush() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void sync() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ClusterView cluster() {
        return this;
    }

    @Override
    public long nodeId() {
        return store.nodeId();
    }

    @Override
    public long lastFlushMillis() {
        return 0;
    }

    @Override
    public DataStatistics statistics() {
        return DataStatistics.NONE;
    }

    @Override
    public long keys(int database) {
        return 0;
    }

    @Override
    public long keysWithExpiry(int database) {
        return 0;
    }

    @Override
    public void close() {}

    // ---- as commands see the cluster

    @Override
    public ClusterNode node() {
        return node;
    }

    @Override
    public PeerFaults faults() {
        return faults;
    }

    @Override
    public PeerMetrics traffic() {
        return traffic;
    }

    @Override
    public @Nullable String refusal() {
        return null;
    }

    @Override
    public <T> T onControlLoop(Question<T> question) {
        throw new UnsupportedOperationException();
    }
}
