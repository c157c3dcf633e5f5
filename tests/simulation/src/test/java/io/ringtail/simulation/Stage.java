package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulated nodes, to which a test does one thing after the other. They keep hints, and never compare their data.
 */
final class Stage implements AutoCloseable {
    private static final long MILLI = 1_000_000;

    private final SimulatedWorld world = new SimulatedWorld(1);
    private final SimulatedCluster cluster;
    private final Deployment deployment;
    private final List<Long> memberIds;
    private int clients;

    Stage(Set<Flaw> flaws) {
        this(flaws, 3);
    }

    Stage(Set<Flaw> flaws, int nodes) {
        this(flaws, Collections.nCopies(nodes, ProtocolVersion.NEWEST));
    }

    /** @param versions of the node protocol, one for each node */
    Stage(Set<Flaw> flaws, List<Integer> versions) {
        this(flaws, new Deployment(new SplittableRandom(1), SyncPolicy.ALWAYS, versions), versions.size());
    }

    static Stage withSearch(int nodes, Flaw... flaws) {
        return new Stage(Set.of(flaws), Deployment.withSearch(new SplittableRandom(1), SyncPolicy.ALWAYS), nodes);
    }

    static Stage withSearch(List<Keyspace> keyspaces, int nodes) {
        Deployment deployment = Deployment.withSearch(new SplittableRandom(1), SyncPolicy.ALWAYS);
        return new Stage(Set.of(), deployment, nodes, keyspaces, 1);
    }

    /** Its nodes wait for no sync. */
    static Stage syncingEverySecond(List<Keyspace> keyspaces, int nodes) {
        Deployment newest = new Deployment(new SplittableRandom(1), SyncPolicy.EVERYSEC, List.of());
        return new Stage(Set.of(), newest, nodes, keyspaces, 1);
    }

    static Stage withReplicas(int replicas, int nodes) {
        Keyspace keyspace = new Keyspace("", replicas, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        return withKeyspace(keyspace, nodes, 1);
    }

    static Stage withKeyspace(Keyspace keyspace, int nodes, int loops) {
        Deployment newest = new Deployment(new SplittableRandom(1), SyncPolicy.ALWAYS, List.of());
        return new Stage(Set.of(), newest, nodes, List.of(keyspace), loops);
    }

    private Stage(Set<Flaw> flaws, Deployment deployment, int nodes) {
        this(flaws, deployment, nodes, List.of(Keyspace.DEFAULT), 1);
    }

    private Stage(Set<Flaw> flaws, Deployment deployment, int nodes, List<Keyspace> keyspaces, int loops) {
        this.deployment = deployment;
        cluster = new SimulatedCluster(world, new RunningNodeFactory(), SimulationOptions.DEFAULT.withFlaws(flaws),
                keyspaces, List.of(), loops, Mending.HINTS, deployment);
        cluster.start(nodes, 0);
        pass(3000);
        memberIds = IntStream.range(0, nodes).mapToObj(index -> node(index).memberId()).toList();
    }

    void pass(long millis) {
        world.runUntil(world.nowNanos() + millis * MILLI);
    }

    void passUntil(BooleanSupplier condition) {
        for (int i = 0; !condition.getAsBoolean(); i++) {
            assertThat(i).as("steps of waiting").isLessThan(2_000_000);
            world.runUntil(world.nowNanos() + 10_000);
        }
    }

    SimulatedNode node(int index) {
        return Objects.requireNonNull(cluster.node(index));
    }

    /** Of all messages between nodes so far. */
    long sentBytes() {
        return world.network().traffic().bytes();
    }

    /** Until all slots are in sync at the nodes that run, and their leaders have learnt that. */
    void awaitSync() {
        for (int i = 0; !isInSync(); i++) {
            assertThat(i).as("tenths of a second until all slots are in sync").isLessThan(600);
            pass(100);
        }
        pass(300);
    }

    private boolean isInSync() {
        return IntStream.range(0, memberIds.size())
                .filter(index -> cluster.node(index) != null)
                .allMatch(index -> ask(index, "INFO cluster").contains("cluster_slots_out_of_sync:0"));
    }

    boolean bringAboutSoleLeader() {
        return SoleLead.bringAbout(world, cluster.serving().values());
    }

    /** The nodes that store a key. */
    List<Integer> replicasOf(String key) {
        return node(0).replicas(key.getBytes(StandardCharsets.UTF_8)).stream().map(memberIds::indexOf).toList();
    }

    /** Keys of different slots. */
    List<String> keysLedBy(int node) {
        String step = String.format(Locale.ROOT, "%012x leader", node(node).memberId());
        return IntStream.range(0, 40).mapToObj(i -> "key" + i)
                .filter(key -> ask(node, "RT.TRACE DEL " + key).contains(step))
                .toList();
    }

    /** Requests have a semicolon between them; the last reply counts. */
    CompletableFuture<String> send(int node, String lines) {
        CompletableFuture<String> reply = new CompletableFuture<>();
        Entrance entrance = node(node).entrance(clients++);
        List<List<String>> requests = Requests.parse(lines);
        entrance.loop().arrive(0, () ->
                entrance.ask(ConsistencyLevel.QUORUM, requests, last -> reply.complete(Result.text(last))));
        return reply;
    }

    /** Each request comes from a client of its own, all in one turn. Returns the list that will get their replies. */
    List<String> sendInOneTurn(int node, List<String> requests) {
        List<String> replies = new ArrayList<>();
        Entrance entrance = node(node).entrance(clients++);
        entrance.loop().arrive(0, () -> requests.forEach(each -> entrance.ask(
                ConsistencyLevel.QUORUM, Requests.parse(each), reply -> replies.add(Result.text(reply)))));
        return replies;
    }

    /** Sends requests that have a semicolon between them. Returns the list to which their replies will be added. */
    List<String> pipeline(int node, String lines) {
        List<String> replies = new ArrayList<>();
        Entrance entrance = node(node).entrance(clients++);
        entrance.loop().arrive(0, () -> entrance.pipeline(
                ConsistencyLevel.QUORUM, Requests.parse(lines), reply -> replies.add(Result.text(reply))));
        return replies;
    }

    String ask(int node, String lines) {
        CompletableFuture<String> reply = send(node, lines);
        passUntil(reply::isDone);
        return reply.join();
    }

    /** Asks until the node does not refuse. */
    String insist(int node, String lines) {
        String reply = ask(node, lines);
        for (int i = 0; i < 1000 && reply.matches("(NOREPLICAS|CLUSTERDOWN).*"); i++) {
            pass(5);
            reply = ask(node, lines);
        }
        return reply;
    }

    /** All keys, at a quorum; null if the walk fails. */
    @Nullable List<String> walk(int node) {
        CompletableFuture<@Nullable List<String>> keys = new CompletableFuture<>();
        node(node).walk(ConsistencyLevel.QUORUM, keys::complete);
        passUntil(keys::isDone);
        return keys.join();
    }

    /** What one node sends to another waits. */
    void cut(int from, int to, boolean isCut) {
        world.network().cut(cluster.machine(from), cluster.machine(to), isCut);
    }

    /** What waits between two nodes is lost. */
    void breakLinks(int one, int other) {
        world.network().breakLinks(cluster.machine(one), cluster.machine(other));
    }

    void crash(int node, long millis) {
        cluster.suffer(new Fault(world.nowNanos(), Fault.Kind.CRASH, node, node, millis * MILLI, 0));
    }

    /** Delays the messages between all machines that there are now. */
    void slowLinks(long millis) {
        for (SimulatedMachine from : world.machines()) {
            world.machines().forEach(to -> world.network().slow(from, to, millis * MILLI));
        }
    }

    /** Each message from or to a node takes so much longer. */
    void moveAway(int node, long millis) {
        world.network().distance((one, other) -> one.index() == node || other.index() == node, millis * MILLI);
    }

    /** Starts one more node. */
    void join() {
        cluster.suffer(new Fault(world.nowNanos(), Fault.Kind.JOIN, 0, 0, 0, 0));
    }

    SimulatedFileSystem copyDisk(int node) {
        SimulatedFileSystem copy = cluster.machine(node).disk().copy();
        copy.moveTo(world.nowNanos());
        return copy;
    }

    /** Kills the node, and starts it again on another disk. */
    void startOn(int node, SimulatedFileSystem disk) {
        crash(node, 10);
        cluster.machine(node).replaceDisk(disk);
    }

    /** Of a node that may be down. */
    long memberId(int node) {
        return memberIds.get(node);
    }

    void holdUpComparisons(boolean isSo) {
        world.network().lose((_, _, type) -> isSo && type == MessageType.COMPARE.code());
    }

    /** Starts the node again, with the newest program. */
    void upgrade(int node) {
        deployment.upgrade(node);
        crash(node, 10);
        pass(3000);
    }

    /** Writes large values until the node has noticed. */
    void fillDisk(int node) {
        cluster.suffer(new Fault(world.nowNanos(), Fault.Kind.DISK_FULL, node, node, 600_000 * MILLI, 0));
        for (int i = 0; !ask(node, "INFO persistence").contains("aof_last_write_status:err"); i++) {
            assertThat(i).as("writes that fill the disk").isLessThan(1000);
            String ignored = ask(0, "SET filling" + i + " " + "x".repeat(1000));
        }
    }

    /** Its first loop does nothing, and its links stay as they are. */
    void pause(int node, long millis) {
        node(node).entrance(0).loop().pause(millis * MILLI);
    }

    void stallDisk(int node, long millis) {
        cluster.machine(node).stallDisk(millis * MILLI);
    }

    void holdUpElections(boolean isSo) {
        world.network().lose((_, _, type) -> isSo && type == MessageType.ELECT.code());
    }

    /** Of the next messages with proposals, the one with this index is lost. */
    void loseProposal(int index) {
        int[] count = {0};
        world.network().lose((_, _, type) -> type == MessageType.PROPOSE.code() && count[0]++ == index);
    }

    /** The heap of its sender runs out whenever a message with a proposal has left. */
    void exhaustHeapAfterProposals(boolean isSo) {
        world.network().exhaustHeapAfter(type -> isSo && type == MessageType.PROPOSE.code());
    }

    /** Decides about each request as it arrives. */
    interface Loss {
        boolean takes(int from, int to, MessageType type);
    }

    void lose(Loss loss) {
        world.network().lose((from, to, code) -> Arrays.stream(MessageType.values())
                .anyMatch(type -> type.code() == code && loss.takes(from.index(), to.index(), type)));
    }

    /** Each request of a type arrives once more within two seconds, also one that is lost at first. */
    void repeat(MessageType ofType, boolean isSo) {
        world.network().duplicate(isSo ? 1 : 0, type -> type == ofType.code());
    }

    /** Only so many more requests of elections arrive. */
    void breakOffElections(int requests) {
        int[] left = {requests};
        world.network().lose((_, _, type) -> type == MessageType.ELECT.code() && left[0]-- <= 0);
    }

    /** Each status arrives once more within two seconds, as one from a connection that has been replaced. */
    void repeatStatuses(boolean isSo) {
        repeat(MessageType.LEAD, isSo);
    }

    void setClockAhead(int node, long millis) {
        cluster.machine(node).clock().jump(millis);
    }

    void heal() {
        cluster.heal();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
