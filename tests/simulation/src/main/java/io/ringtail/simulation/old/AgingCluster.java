package io.ringtail.simulation.old;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Recount;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.NodeFactory;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.node.NodeSizes;
import io.ringtail.simulation.node.NodeWaits;
import io.ringtail.simulation.node.RunningNodeFactory;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The members of an old run, and what an operator or bad luck does to them. Unlike the faults of other runs, these
 * steps are taken one after the other. Confined to the world's thread.
 */
final class AgingCluster implements AutoCloseable {
    private static final long STEP_MILLIS = 50;
    private static final long PATIENCE_MILLIS = 120_000;

    final Set<Flaw> flaws;
    final Fleet fleet;

    private final SimulatedWorld world;
    private final Journal journal;
    private NodeFactory factory = new RunningNodeFactory(NodeWaits.OLD, NodeSizes.TINY.withEarlyPace());
    private final RandomGenerator random;
    private final List<Keyspace> keyspaces;
    private final int dataLoops;
    private final Mending mending;
    private final SyncPolicy syncPolicy;
    private final Map<Integer, NodeFactory.Site> sites = new TreeMap<>();

    /** The indexes of the members that wait for their upgrade. */
    private final Set<Integer> older = new TreeSet<>();

    /** By the index of the machine. A member that is down has its last life here. */
    private final Map<Integer, SimulatedNode> members = new TreeMap<>();

    AgingCluster(SimulatedWorld world, Journal journal, List<Keyspace> keyspaces, Set<Flaw> flaws) {
        this(world, journal, keyspaces, flaws, Fleet.UNIFORM);
    }

    AgingCluster(SimulatedWorld world, Journal journal, List<Keyspace> keyspaces, Set<Flaw> flaws, Fleet fleet) {
        this.world = world;
        this.journal = journal;
        this.random = world.newRandom();
        this.keyspaces = keyspaces;
        this.flaws = flaws;
        dataLoops = 1 + random.nextInt(2);
        mending = random.nextInt(4) == 0 ? Mending.REPAIR : Mending.HINTS_AND_REPAIR;
        syncPolicy = random.nextBoolean() ? SyncPolicy.ALWAYS : SyncPolicy.EVERYSEC;
        this.fleet = fleet;
    }

    /** Has nodes flush and run anti-entropy as seldom as on a server. To be called before the first node joins. */
    void repairSeldom() {
        NodeSizes tiny = NodeSizes.TINY;
        factory = new RunningNodeFactory(
                NodeWaits.OLD,
                new NodeSizes(
                        tiny.partitions(),
                        tiny.heldElementsMax(),
                        tiny.entryChangesMax(),
                        tiny.longCount(),
                        NodeSizes.OF_SERVER.forwardedMessageRate(),
                        NodeSizes.OF_SERVER.bufferBytes(),
                        tiny.cacheBytes(),
                        NodeSizes.OF_SERVER.repair()));
    }

    int size() {
        return members.size();
    }

    List<Integer> indexes() {
        return List.copyOf(members.keySet());
    }

    SimulatedNode node(int index) {
        return Objects.requireNonNull(members.get(index));
    }

    SimulatedMachine machine(int index) {
        return world.machines().get(index);
    }

    List<SimulatedNode> running() {
        return indexes().stream()
                .filter(index -> machine(index).isOn())
                .map(this::node)
                .toList();
    }

    Topology topology() {
        return running().getFirst().leadership().local.ringView.ring().topology();
    }

    List<Integer> older() {
        return List.copyOf(older);
    }

    boolean isMixed() {
        return !older.isEmpty() && older.size() < size();
    }

    // ---- time

    /** All clocks are right. */
    long nowMillis() {
        return SimulatedClock.WORLD_BEGINS_MILLIS + TimeUnit.NANOSECONDS.toMillis(world.nowNanos());
    }

    void pass(long millis) {
        world.runUntil(world.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Lets days pass at no cost: all machines sleep, and find each of their timers overdue. */
    void sleep(int days) {
        journal.note(days + " days pass");
        world.machines().forEach(machine -> machine.pause(TimeUnit.DAYS.toNanos(days)));
        pass(TimeUnit.DAYS.toMillis(days) + STEP_MILLIS);
    }

    void await(String what, BooleanSupplier condition) {
        for (long waited = 0; !condition.getAsBoolean(); waited += STEP_MILLIS) {
            if (waited > PATIENCE_MILLIS) {
                List<String> states = running().stream()
                        .map(node -> node + ": " + unfinished(node))
                        .toList();
                throw new BrokenPromise("HealedClusterServes", what, "not within two minutes: " + states);
            }
            pass(STEP_MILLIS);
        }
    }

    /** Waits until all members serve in one epoch, and nothing is under way. */
    void awaitCalm() {
        await(
                "the cluster comes to rest",
                () -> running().stream().allMatch(node -> unfinished(node).isEmpty()));
    }

    /** Waits until all members serve in one epoch, and no partition moves. Clients may be at work. */
    void awaitMoves() {
        await("partitions have moved", () -> running().stream().noneMatch(this::seesMembersChange));
    }

    /** Waits until all replicas go by stamps. */
    void awaitSync(Requester requester) {
        await(
                "all slots come into sync",
                () -> running().stream()
                        .allMatch(node -> Probe.text(requester
                                        .ask(node, List.of("INFO cluster"))
                                        .getFirst())
                                .contains("cluster_slots_out_of_sync:0")));
    }

    private boolean seesMembersChange(SimulatedNode node) {
        return !node.isReady()
                || node.epoch() != running().getFirst().epoch()
                || !node.isSettled()
                || Recount.canBegin(topology());
    }

    private List<String> unfinished(SimulatedNode node) {
        if (seesMembersChange(node)) {
            return List.of("members change");
        }
        Map<String, Long> left = new TreeMap<>(node.leftovers());
        left.put("hints", node.hintCount());
        // Until a link is up again, another node stands in for its member in a sloppy keyspace.
        left.put("links", node.reachesAll() ? 0L : 1L);
        left.values().removeIf(count -> count == 0);
        return List.copyOf(left.keySet());
    }

    /** Whether some member takes all that has happened to a key up to a time for settled. */
    boolean isSettled(String key, long throughMillis) {
        return running().stream().anyMatch(node -> node.isReady() && isSettledAt(node, key, throughMillis));
    }

    static boolean isSettledAt(SimulatedNode node, String key, long throughMillis) {
        return HybridLogicalClock.millis(node.settledThroughHlc(key)) > throughMillis;
    }

    // ---- members

    /** Starts an empty node, on a machine that has left or on a new one. Returns its index. */
    int join() {
        return join("");
    }

    int join(String datacenter) {
        SimulatedMachine machine = world.machines().stream()
                .filter(each -> !members.containsKey(each.index()) && !each.isOn())
                .findFirst()
                .orElseGet(() -> world.addMachine(0, 0));
        if (!machine.isOn()) {
            machine.replaceDisk(new SimulatedFileSystem());
            journal.reach(Milestone.MACHINE_RETURNED);
        }
        if (fleet.firstVersion() < ProtocolVersion.NEWEST && older.size() == size()) {
            older.add(machine.index());
        }
        sites.put(machine.index(), fleet.drawSite(random, machine.index(), datacenter));
        start(machine.index());
        return machine.index();
    }

    /** Has a member begin to hand over its partitions. */
    void beginLeave(int index) {
        journal.note("n" + index + " leaves");
        node(index).sendAway(node(index).memberId());
    }

    void endLeave(int index) {
        SimulatedNode leaving = node(index);
        await("a member leaves", () -> {
            // The request may have lost against another change of the topology.
            running().stream()
                    .filter(SimulatedNode::isSettled)
                    .limit(1)
                    .forEach(node -> node.sendAway(leaving.memberId()));
            return running().stream().noneMatch(node -> !node.equals(leaving) && node.knows(leaving.memberId()));
        });
        machine(index).crash(false);
        leaving.crash();
        members.remove(index);
        older.remove(index);
        journal.note("n" + index + " has left");
        if (size() == 1) {
            journal.reach(Milestone.SHRUNK_TO_ONE);
        }
    }

    String datacenterOf(int index) {
        return Objects.requireNonNull(sites.get(index)).datacenter();
    }

    /** Stops counting a node as a member. If it still runs, the caller has to end it. */
    SimulatedNode disown(int index) {
        return Objects.requireNonNull(members.remove(index));
    }

    /** Gives a member another weight. Partitions move afterwards. */
    void reweigh(int index) {
        NodeFactory.Site site = Objects.requireNonNull(sites.get(index));
        int weight = 1 + (site.weight() + random.nextInt(Fleet.WEIGHT_MAX - 1)) % Fleet.WEIGHT_MAX;
        long memberId = node(index).memberId();
        journal.note("n" + index + " gets the weight " + weight);
        sites.put(index, new NodeFactory.Site(site.rack(), weight, site.datacenter()));
        insist(
                "a weight changes",
                () -> node(index).reweigh(memberId, weight),
                () -> topology().members().get(topology().indexOf(memberId)).weight() == weight);
        journal.reach(Milestone.WEIGHT_CHANGED);
    }

    /** The member has the newest program from its next start on. */
    void installUpgrade(int index) {
        journal.note("n" + index + " is upgraded");
        older.remove(index);
    }

    /** Gives an upgraded cluster teams, through a member. Partitions move afterwards. */
    void regroup(int index) {
        journal.note("n" + index + " regroups the cluster");
        insist("the cluster gets teams", node(index)::regroup, () -> topology().hasTeams());
        if (!running().getFirst().isSettled()) {
            journal.reach(Milestone.REGROUPED);
        }
    }

    /** A request may lose against another change of the topology. */
    void insist(String what, Runnable request, BooleanSupplier isDone) {
        await(what, () -> {
            if (isDone.getAsBoolean()) {
                return true;
            }
            request.run();
            return false;
        });
    }

    void start(int index) {
        await("a node starts", switchOn(index)::isReady);
    }

    SimulatedNode switchOn(int index) {
        NodeFactory.Site site = Objects.requireNonNull(sites.get(index));
        int version = older.contains(index) ? fleet.firstVersion() : ProtocolVersion.NEWEST;
        Program program = new Program(version, syncPolicy, fleet.hasSearch());
        journal.note("n" + index + (members.containsKey(index) ? " starts" : " joins at " + site));
        List<String> contacts = indexes().stream()
                .filter(other -> other != index)
                .map(other -> machine(other).host())
                .toList();
        machine(index).switchOn();
        SimulatedNode node = factory.create(new NodeFactory.Setup(
                machine(index), contacts, dataLoops, keyspaces, _ -> {}, mending, flaws, program, site));
        members.put(index, node);
        node.store().holdCompactions(random.nextInt(3) != 0);
        node.start();
        return node;
    }

    /** Stops a member in order, kills it, or cuts its power if that loses no write. */
    void takeDown(int index) {
        boolean isKilled = random.nextBoolean();
        journal.note("n" + index + (isKilled ? " is killed" : " stops"));
        journal.reach(isKilled ? Milestone.KILLED : Milestone.STOPPED);
        if (isKilled) {
            machine(index).crash(syncPolicy == SyncPolicy.ALWAYS && random.nextInt(4) == 0);
            node(index).crash();
        } else {
            node(index).stop();
            machine(index).crash(false);
        }
    }

    /** Stops a member as SIGTERM does: it closes its links in the moment in which it has handed its work over. */
    void retire(int index) {
        journal.note("n" + index + " retires");
        CompletableFuture<?> retired = node(index).retire();
        for (long waited = 0; !retired.isDone(); waited++) {
            if (waited > PATIENCE_MILLIS) {
                throw new BrokenPromise("HealedClusterServes", "a member retires", "not within two minutes");
            }
            pass(1);
        }
        journal.note("n" + index + " stops");
        node(index).stop();
        machine(index).crash(false);
    }

    /** What is sent to a member while it is cut off is lost. */
    void cutOff(int index, boolean isCut) {
        journal.note("n" + index + (isCut ? " is cut off" : " is reached again"));
        for (int other : indexes()) {
            if (other != index) {
                world.network().breakLinks(machine(index), machine(other));
                world.network().cut(machine(index), machine(other), isCut);
                world.network().cut(machine(other), machine(index), isCut);
            }
        }
    }

    @Override
    public void close() {
        running().forEach(SimulatedNode::close);
    }

    @Override
    public String toString() {
        return keyspaces.getFirst().replicationFactor() + " replicas, " + dataLoops + " loops, " + mending
                + ", appendfsync " + syncPolicy.name().toLowerCase(Locale.ROOT) + ", " + fleet;
    }
}
