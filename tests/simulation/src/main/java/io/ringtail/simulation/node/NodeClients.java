package io.ringtail.simulation.node;

import io.netty.channel.Channel;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.replica.ReplicaScan;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Member;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.engine.Store;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.wiring.OwnCommands;
import io.ringtail.server.net.DirectClients;
import io.ringtail.server.session.Session;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.check.Gauge;
import io.ringtail.simulation.world.SimulatedLoop;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedTransport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One data loop of a node and the clients on it, served by the server's own connections and commands; only their sockets
 * are missing. Confined to the loop.
 */
final class NodeClients {
    /** Bytes of writes on their way to other nodes, at most. */
    static final long PENDING_BYTES_MAX = 32 << 20;

    private static final int WALK_ENTRIES_MAX = 7;

    private final SimulatedMachine machine;
    private final ClusterNode node;
    private final Store store;
    private final SimulatedLoop loop;
    private final SimulatedTransport transport;
    private final SimulatedScheduler workerThreads;
    private final Runnable syncSoon;
    private final DirectClients clients;
    final ReplyBuffers buffers = new ReplyBuffers();
    private final Map<Integer, ClientConnection> connections = new HashMap<>();
    /** Those that wait for replies. A run has many more, and each turn looks at these. */
    private final List<ClientConnection> waiting = new ArrayList<>();
    private @Nullable DataLoop opened;

    /** @param kind of link to other nodes: each loop has its own */
    NodeClients(
            NodeFactory.Setup setup,
            ClusterNode node,
            Store store,
            NodeData data,
            Services services,
            SimulatedLoop loop,
            int kind,
            Runnable syncSoon) {
        this.machine = setup.machine();
        this.node = node;
        this.store = store;
        this.loop = loop;
        this.syncSoon = syncSoon;
        transport = machine.world().network().open(loop, kind, store.nodeId(), new NodeDialect(() -> node));
        NettyLoop iterations = new NettyLoop(loop);
        data.add(iterations, this);
        workerThreads = new SimulatedScheduler(loop, machine.random());
        clients = new DirectClients(iterations, services, new Workers(workerThreads::start));
        loop.atTurnEnd(this::takeReplies);
    }

    private void takeReplies() {
        for (int i = 0; i < waiting.size(); i++) {
            waiting.get(i).takeReplies();
            if (waiting.get(i).awaitedCount() == 0) {
                waiting.remove(i--);
            }
        }
    }

    /** The connection has sent requests. */
    void expectReplies(ClientConnection connection) {
        if (!waiting.contains(connection)) {
            waiting.add(connection);
        }
    }

    /** Runs the tasks of workers in the way that it is given, and has no threads itself. */
    private static final class Workers extends ThreadPoolExecutor {
        private final Executor executor;

        private Workers(Executor executor) {
            super(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
            this.executor = executor;
        }

        @Override
        public void execute(Runnable task) {
            executor.execute(task);
        }
    }

    LoopData open(Runnable beginTurn) {
        DataLoop data = node.dataLoop(loop, transport, beginTurn);
        opened = data;
        return new LoopData() {
            @Override
            public Execution execution() {
                return data.execution();
            }

            @Override
            public DataLoop links() {
                return data;
            }

            @Override
            public void endTurn(long position, @Nullable String failure) {
                data.endTurn(position, failure);
                if (position > 0) {
                    syncSoon.run();
                }
            }

            @Override
            public void durable(long position) {
                data.durable(position);
            }

            @Override
            public void close() {
                data.close();
            }
        };
    }

    DataLoop data() {
        return Objects.requireNonNull(opened, "the loop is not open");
    }

    void start() {
        transport.start(data());
        tickLater();
    }

    private void tickLater() {
        loop.schedule(() -> {
            clients.everySecond();
            tickLater();
        }, TimeUnit.SECONDS.toMillis(1));
    }

    void members(List<Member> others) {
        transport.members(others);
    }

    SimulatedLoop loop() {
        return loop;
    }

    OwnCommands ownCommands() {
        return clients.ownCommands();
    }

    /** Where a client is let in. */
    ClientConnection connection(int client) {
        return connections.computeIfAbsent(client, unused -> new ClientConnection(this));
    }

    Session serve(Channel channel) {
        Session session = clients.serve(channel);
        // Each step of a worker switches real threads, so only forwarded reads and feeds read large keys there.
        session.state().staysOnLoop(true);
        return session;
    }

    long actor() {
        return store.actor();
    }

    long writesRevised() {
        return data().quorums().writesRevised();
    }

    void durable(long position) {
        clients.durable(position);
    }

    void close() {
        boolean ignored = workerThreads.stop();
        clients.close();
    }

    void addGauges(List<Gauge> gauges) {
        gauges.add(new Gauge(loop + " calls pending", data().pendingCalls(), Calls.MAX_PENDING));
        gauges.add(new Gauge(loop + " bytes of writes pending", data().quorums().pendingWriteBytes(), PENDING_BYTES_MAX));
    }

    void addLeftovers(Map<String, Long> leftovers) {
        leftovers.put(loop + " reads pending", data().quorums().pendingReads());
        leftovers.put(loop + " writes pending", data().quorums().pendingWrites());
        leftovers.put(loop + " bytes of writes pending", data().quorums().pendingWriteBytes());
        leftovers.put(loop + " bytes for leaders", data().leaders().pendingBytes());
        leftovers.put(loop + " buffers unreleased", buffers.unreleased());
        leftovers.put(loop + " answers held", (long) data().heldReplies());
        leftovers.put(
                loop + " commands under way", connections.values().stream().mapToLong(ClientConnection::awaitedCount).sum());
    }

    /** See {@link io.ringtail.simulation.SimulatedNode#walk}. */
    void walk(ConsistencyLevel level, Consumer<@Nullable List<String>> whenOver) {
        loop.execute(() -> walkFrom(0, new byte[0], level, new ArrayList<>(), whenOver));
    }

    private void walkFrom(
            long fromToken, byte[] after, ConsistencyLevel level, List<String> met, Consumer<@Nullable List<String>> whenOver) {
        ReplicaScan.Request request =
                new ReplicaScan.Request(0, fromToken, -1, after, WALK_ENTRIES_MAX, ReplicaScan.MAX_BYTES);
        data().quorums().walk(request, level, (page, failure) -> {
            if (page == null) {
                whenOver.accept(null);
                return;
            }
            while (page.next(machine.clock().millis())) {
                met.add(new String(page.key().userKey(), StandardCharsets.UTF_8));
            }
            byte[] horizon = page.horizon();
            if (horizon != null) {
                walkFrom(fromToken, horizon, level, met, whenOver);
            } else if (page.throughToken() == -1) {
                whenOver.accept(met);
            } else {
                walkFrom(page.throughToken() + 1, new byte[0], level, met, whenOver);
            }
        });
    }
}
