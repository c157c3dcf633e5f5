package io.ringtail.server.clients;

import static org.awaitility.Awaitility.await;

import io.ringtail.cluster.leader.Leadership;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.shard.Claim;
import io.ringtail.cluster.topology.Member;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.Key;
import io.ringtail.server.Server;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.DataCommands;
import io.ringtail.server.command.service.ClusterView;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.NodeIds;
import io.ringtail.server.config.Configuration;
import io.ringtail.server.data.ClusterDataSource;
import io.ringtail.server.process.Loops;
import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A cluster of several nodes in this process, on free ports of the loopback interface and real sockets between them.
 * Made by tests, which close it; confined to one thread.
 */
public final class LocalCluster implements AutoCloseable {
    private static final Duration PATIENCE = Patience.LIMIT;

    private final Path directory;
    private final List<ClusterDataSource> data = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private Consumer<CommandTable> commands = DataCommands::register;
    private UnaryOperator<DataSource> wrapper = UnaryOperator.identity();

    LocalCluster(Path directory) {
        this.directory = directory;
    }

    /** Starts {@code count} nodes that share the partitions. */
    public static LocalCluster start(Path directory, int count, String... settings) throws IOException {
        return start(directory, count, _ -> {}, settings);
    }

    /** The same of nodes that know more commands. */
    public static LocalCluster start(Path directory, int count, Consumer<CommandTable> more, String... settings)
            throws IOException {
        LocalCluster cluster = new LocalCluster(directory);
        cluster.commands = cluster.commands.andThen(more);
        try {
            for (int i = 0; i < count; i++) {
                cluster.add(settings);
            }
            cluster.awaitShared();
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts one node whose commands reach their data through a wrapper. */
    public static LocalCluster startAlone(Path directory, UnaryOperator<DataSource> wrapper) throws IOException {
        LocalCluster cluster = new LocalCluster(directory);
        cluster.wrapper = wrapper;
        cluster.add();
        cluster.awaitShared();
        return cluster;
    }

    /** Starts one more, which joins by the first. */
    public void add(String... settings) throws IOException {
        open(servers.size(), settings);
    }

    /** Starts a stopped node again with its directory. It has new ports, and has forgotten its cuts. */
    void startAgain(int index, String... settings) throws IOException {
        servers.remove(index);
        data.remove(index);
        ports.remove(index);
        open(index, settings);
    }

    private void open(int index, String... settings) throws IOException {
        Configuration configuration = new Configuration();
        configuration.start("port", "0");
        configuration.start("node-port", "0");
        configuration.start("bind", "127.0.0.1");
        configuration.start("io-threads", Integer.toString(Loops.COUNT));
        configuration.start("memory-limit", "64mb");
        // On a busy machine a thread may wait for longer than the default, and commands would fail or change leaders.
        configuration.start("peer-timeout", "2000");
        configuration.start("warm-up-max", "0");
        // Few, because elections and hand-overs take time for each partition.
        configuration.start("partitions", "64");
        configuration.start("data-dir", directory.resolve("node" + index).toString());
        if (index > 0) {
            await("the first node's port", () -> node(0).isMember());
            configuration.start("join", "127.0.0.1:" + member(0).nodePort());
        }
        for (int i = 0; i < settings.length; i += 2) {
            configuration.start(settings[i], settings[i + 1]);
        }
        ClusterDataSource source = ClusterDataSource.open(configuration);
        Server server = new Server(configuration, wrapper.apply(source), commands);
        data.add(index, source);
        servers.add(index, server);
        ports.add(index, server.open());
    }

    private boolean isShared(int count) {
        for (int i = 0; i < count; i++) {
            ClusterNode node = node(i);
            if (!node.isMember() || node.ring().epoch() != node(0).ring().epoch() || node.liveness().states().size() < count) {
                return false;
            }
            Set<Integer> owners = new HashSet<>();
            for (int owner : node.ring().topology().owners()) {
                owners.add(owner);
            }
            if (owners.size() < count) {
                return false;
            }
        }
        return true;
    }

    /** Waits for what comes by itself. */
    public void await(String what, BooleanSupplier condition) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("waited in vain for " + what);
            }
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** Waits until all nodes that were started have their partitions, and their leaders. */
    public void awaitShared() {
        await("every node to own something and to know of it", () -> isShared(servers.size()));
        awaitLeaders();
    }

    /** Waits until all nodes see each partition led by the replica that is preferred for it. */
    public void awaitLeaders() {
        await("the preferred leaders", () ->
                IntStream.range(0, servers.size()).allMatch(i -> node(i).leadership().local.isAtRest()));
    }

    /** Cuts a node off from all others, and waits until links and gossip on both sides say so. */
    public void cutOff(int index) {
        int[] others = IntStream.range(0, servers.size()).filter(other -> other != index).toArray();
        IntStream.of(others).forEach(other -> view(index).faults().cut(node(other).selfId()));
        await("both sides to know of the cut", () ->
                IntStream.of(others).allMatch(other -> misses(index, other) && misses(other, index)));
    }

    /** Ends all cuts, and waits until all nodes reach each other and the leaders have returned. */
    public void mend() {
        int count = servers.size();
        IntStream.range(0, count).forEach(index -> view(index).faults().healAll());
        await("all nodes to reach each other", () ->
                IntStream.range(0, count * count).allMatch(pair -> reaches(pair / count, pair % count)));
        awaitLeaders();
    }

    private boolean misses(int from, int to) {
        long id = node(to).selfId();
        return !node(from).leadership().reaches(id) && node(from).liveness().isDown(id);
    }

    private boolean reaches(int from, int to) {
        long id = node(to).selfId();
        return node(from).leadership().reaches(id) && !node(from).liveness().isSuspected(id);
    }

    /** The node that leads a key, as the first node sees it. Waits while a leader hands over, as a slow one does. */
    public int leaderOf(String key) {
        Leadership seen = node(0).leadership();
        Key stored = new Key().set(0, key.getBytes(StandardCharsets.UTF_8));
        AtomicReference<Claim> claim = new AtomicReference<>();
        await("a leader of " + key,
                () -> claim.updateAndGet(_ -> seen.routes().of(seen.local.shards().of(stored))) != null);
        return IntStream.range(0, servers.size()).filter(i -> node(i).selfId() == claim.get().memberId())
                .findFirst().orElseThrow();
    }

    public ClusterView view(int index) {
        return Objects.requireNonNull(data.get(index).cluster());
    }

    public Store store(int index) {
        return data.get(index).store();
    }

    public ClusterNode node(int index) {
        return view(index).node();
    }

    private Member member(int index) {
        ClusterNode node = node(index);
        return node.ring().topology().members().get(node.ring().topology().indexOf(node.selfId()));
    }

    public String id(int index) {
        return member(index).name();
    }

    /** As {@code CLUSTER} has it. */
    String longId(int index) {
        return NodeIds.longName(member(index).id());
    }

    public int port(int index) {
        return ports.get(index);
    }

    /** Where a node serves clients that know clusters. */
    int clusterClientPort(int index) {
        return node(index).clusterClientPort();
    }

    public Server server(int index) {
        return servers.get(index);
    }

    /** Stops one; the others find out. */
    public void stop(int index) throws IOException {
        servers.get(index).close();
    }

    @Override
    public void close() throws IOException {
        for (Server server : servers) {
            server.close();
        }
    }
}
