package io.ringtail.simulation;

import io.ringtail.cluster.clock.AgreedClock;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.io.DiskFullException;
import io.ringtail.simulation.check.RingAgreement.Adoption;
import io.ringtail.simulation.world.SimulatedClock;
import io.ringtail.simulation.world.SimulatedMachine;
import io.ringtail.simulation.world.SimulatedNetwork;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The machines of one run and the nodes that live on them, one after another: starts them, and does to them what a
 * {@link Fault} says.
 *
 * <p>Faults of one machine may overlap: what is done to a dead node does nothing, and the last to end a fault ends it.
 * Confined to the world's thread.
 */
final class SimulatedCluster {
    private static final int MAX_NODES = 8;
    private static final int STAYING_MIN = 3;

    /** Between the starts of two nodes, at most. */
    private static final long START_SPREAD_MILLIS = 300;

    /** Between two attempts to start where there is no room. */
    private static final long RESTART_NANOS = 500_000_000;

    /** Between two breaks of flapping links, at most. */
    private static final long FLAP_MAX_NANOS = 800_000_000;

    private final SimulatedWorld world;
    private final RandomGenerator random;
    private final NodeFactory factory;
    private final SimulationOptions options;
    private final List<Keyspace> keyspaces;
    private final List<Integer> leastMembers;
    private final int dataLoops;
    private final Mending mending;
    private final Deployment deployment;
    private final List<List<String>> contacts = new ArrayList<>();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<Runnable> crashListeners = new ArrayList<>();
    private final List<Adoption> adoptions = new ArrayList<>();
    private boolean started;
    private long skewMaxMillis;
    /** Those that were told to go: when they are no members any more, nothing is expected of them. */
    private final Set<Integer> sentAway = new HashSet<>();
    /** Machines that have lost power, and may not have caught up yet. */
    private final Set<Integer> forgetful = new HashSet<>();

    /**
     * @param leastMembers by data center, so many stay; empty for any number
     * @param dataLoops of each node
     * @param mending of all nodes
     */
    SimulatedCluster(
            SimulatedWorld world,
            NodeFactory factory,
            SimulationOptions options,
            List<Keyspace> keyspaces,
            List<Integer> leastMembers,
            int dataLoops,
            Mending mending,
            Deployment deployment) {
        this.deployment = deployment;
        this.world = world;
        this.random = world.newRandom();
        this.factory = factory;
        this.options = options;
        this.keyspaces = keyspaces;
        this.leastMembers = leastMembers;
        this.dataLoops = dataLoops;
        this.mending = mending;
    }

    /** Adds machines and starts a node on each, the first before all others. */
    void start(int count, long skewMax) {
        skewMaxMillis = skewMax;
        for (int i = 0; i < count; i++) {
            addMachine();
        }
        for (SimulatedMachine machine : world.machines()) {
            contacts.add(drawContacts(machine.index()));
        }
        for (SimulatedMachine machine : world.machines()) {
            nodes.add(factory.create(setup(machine)));
        }
        long spread = 1 + random.nextLong(START_SPREAD_MILLIS);
        long delay = 0;
        for (SimulatedNode node : nodes) {
            world.afterMillis(delay, node::start);
            delay += random.nextLong(spread);
        }
        world.afterMillis(delay, () -> started = true);
    }

    private SimulatedMachine addMachine() {
        long skew = skewMaxMillis == 0 ? 0 : random.nextLong(-skewMaxMillis, skewMaxMillis);
        return world.addMachine(skew, (random.nextDouble() - 0.5) / 1000);
    }

    // ---- members that come and go

    private void join() {
        if (nodes.size() >= MAX_NODES) {
            return;
        }
        SimulatedMachine machine = addMachine();
        // Of one or two alone all might have gone by then.
        contacts.add(othersThan(machine).stream().map(SimulatedMachine::host).toList());
        SimulatedNode node = factory.create(setup(machine));
        nodes.add(node);
        node.start();
    }

    /** Has a node go, if enough stay that quorums are what they were. */
    private void leave(int index) {
        if (nodes.size() - sentAway.size() <= STAYING_MIN || sentAway.contains(index) || isNeededInDatacenter(index)
                || (!deployment.syncsEveryWrite() && isAnyoneForgetful())) {
            return;
        }
        SimulatedNode other = anotherThan(index);
        if (other != null && nodes.get(index).isReady()) {
            sentAway.add(index);
            other.sendAway(nodes.get(index).memberId());
        }
    }

    private boolean isNeededInDatacenter(int index) {
        int datacenter = Workload.datacenterOf(index);
        if (datacenter >= leastMembers.size()) {
            return false;
        }
        long others = IntStream.range(0, nodes.size())
                .filter(i -> i != index && Workload.datacenterOf(i) == datacenter && !sentAway.contains(i))
                .filter(i -> machine(i).isOn() && nodes.get(i).isReady())
                .count();
        return others < leastMembers.get(datacenter);
    }

    private void reweigh(int index, int weight) {
        SimulatedNode other = anotherThan(index);
        if (other != null) {
            other.reweigh(nodes.get(index).memberId(), weight);
        }
    }

    private @Nullable SimulatedNode anotherThan(int index) {
        for (int i = 1; i <= nodes.size(); i++) {
            SimulatedNode node = node((index + i) % nodes.size());
            if (node != null && node.isReady()) {
                return node;
            }
        }
        return null;
    }

    /** Whether a node has gone, as it was told, and knows it or is not asked any more. */
    boolean isGone(int index) {
        return sentAway.contains(index) && !isMemberForOthers(index);
    }

    private boolean isMemberForOthers(int index) {
        long memberId = nodes.get(index).memberId();
        return serving().entrySet().stream()
                .anyMatch(other -> !sentAway.contains(other.getKey()) && other.getValue().knows(memberId));
    }

    /** A node that is there for good. */
    int drawStaying(RandomGenerator from) {
        int index = from.nextInt(nodes.size());
        while (sentAway.contains(index)) {
            index = (index + 1) % nodes.size();
        }
        return index;
    }

    private NodeFactory.Setup setup(SimulatedMachine machine) {
        return new NodeFactory.Setup(
                machine,
                contacts.get(machine.index()),
                dataLoops,
                keyspaces,
                adoptions::add,
                mending,
                options.flaws(),
                deployment.programOf(machine.index()));
    }

    /** One or two of the nodes that start before: so some join by one member and some by another. */
    private List<String> drawContacts(int index) {
        List<String> drawn = new ArrayList<>();
        for (int i = 0; index > 0 && i < 1 + random.nextInt(2); i++) {
            drawn.add(machine(random.nextInt(index)).host());
        }
        return drawn;
    }

    int size() {
        return nodes.size();
    }

    SimulatedMachine machine(int index) {
        return world.machines().get(index);
    }

    /** The node that lives on a machine; null while it is off. */
    @Nullable SimulatedNode node(int index) {
        return machine(index).isOn() ? nodes.get(index) : null;
    }

    /** By their indexes, the nodes that are on and have not gone. */
    Map<Integer, SimulatedNode> staying() {
        return nodesWhere(index -> !isGone(index));
    }

    /** By their indexes, the nodes that are on and serve. */
    Map<Integer, SimulatedNode> serving() {
        return nodesWhere(index -> nodes.get(index).isReady());
    }

    private Map<Integer, SimulatedNode> nodesWhere(IntPredicate isWanted) {
        Map<Integer, SimulatedNode> found = new TreeMap<>();
        for (int i = 0; i < nodes.size(); i++) {
            if (machine(i).isOn() && isWanted.test(i)) {
                found.put(i, nodes.get(i));
            }
        }
        return found;
    }

    /** Whether every node has been started, is on, and serves. */
    boolean isReady() {
        return started && IntStream.range(0, nodes.size()).allMatch(index -> isGone(index) || isSettled(index));
    }

    private boolean isSettled(int index) {
        return node(index) instanceof SimulatedNode node && node.isReady() && node.isSettled();
    }

    /** Whether all nodes that are on, and have not gone, have the same topology. */
    boolean agrees() {
        Set<String> topologies = new HashSet<>();
        staying().values().forEach(node -> topologies.add(node.epoch() + " " + node.topologyFingerprint()));
        return topologies.size() == 1;
    }

    /** No node goes by an earlier time than this now. */
    long lowestWallMillis() {
        return clocks().mapToLong(SimulatedClock::lowestMillis).min().orElseThrow() - agreementErrorMillis();
    }

    private Stream<SimulatedClock> clocks() {
        return world.machines().stream().map(SimulatedMachine::clock);
    }

    /** A node that goes by another's clock knows it only roughly. */
    private long agreementErrorMillis() {
        return clocks().anyMatch(SimulatedClock::wasEverWrong) ? AgreedClock.TOLERANCE_MILLIS : 0;
    }

    /** No node has gone by a later time than this. */
    long highestWallMillis() {
        return clocks().mapToLong(SimulatedClock::highestMillis).max().orElseThrow() + agreementErrorMillis();
    }

    /** Has {@code listener} told that some node has died, which {@link #node} then shows. */
    void onCrash(Runnable listener) {
        crashListeners.add(listener);
    }

    /** Looks at the topology of every node, now and then: whether it is what the node has said it is. */
    void observeTopologies() {
        serving().forEach((index, node) -> adoptions.add(adoption(index, node)));
    }

    /** Every topology that a node has taken, in the order in which they did. */
    List<Adoption> adoptions() {
        return adoptions;
    }

    Adoption adoption(int index, SimulatedNode node) {
        return new Adoption(index, machine(index).life(), node.epoch(), node.topologyFingerprint());
    }

    // ---- bad luck

    /** Does what the fault says, and has it undone when its time is over. */
    void suffer(Fault fault) {
        SimulatedMachine machine = machine(fault.node());
        SimulatedMachine other = machine(fault.other());
        SimulatedNetwork network = world.network();
        switch (fault.kind()) {
            case CRASH -> crash(fault.node(), fault.durationNanos(), false);
            case POWER_LOSS -> crash(fault.node(), fault.durationNanos(), mayLosePower());
            case DATACENTER_DEATH -> {
                for (int i = 0; i < nodes.size(); i++) {
                    if (Workload.datacenterOf(i) == Workload.datacenterOf(fault.node())) {
                        crash(i, fault.durationNanos(), (fault.amount() & 1) == 1 && mayLosePower());
                    }
                }
            }
            case DATACENTER_CUT -> during(fault, on -> partition(datacenterMask(fault.node()), on));
            case PAUSE -> machine.pause(fault.durationNanos());
            case PARTITION -> during(fault, on -> partition(fault.amount(), on));
            case CUT_ONE_WAY -> during(fault, on -> network.cut(machine, other, on));
            case BREAK_LINKS -> network.breakLinks(machine, other);
            case SLOW_LINK -> during(fault, on -> network.slow(machine, other, on ? fault.amount() : 0));
            case SLOW_SENDER -> during(fault, on -> slowSender(machine, on ? fault.amount() : 0));
            case FLAPPING -> flap(machine, fault.amount(), world.nowNanos() + fault.durationNanos());
            case SLOW_NODE -> during(fault, on -> machine.slowness(on ? fault.amount() : 0));
            case CLOCK_JUMP -> machine.clock().jump(fault.amount());
            case CLOCK_FAR_AHEAD -> during(fault, on -> machine.clock().jump(on ? fault.amount() : -fault.amount()));
            case RESHARE -> reweigh(fault.node(), (int) fault.amount());
            case JOIN -> join();
            case LEAVE -> leave(fault.node());
            case DISK_STALL -> machine.stallDisk(fault.durationNanos());
            case DISK_FULL -> during(fault, machine::diskFull);
        }
    }

    /** Switches something on now, and off when the time of the fault is over. */
    private void during(Fault fault, Consumer<Boolean> isOn) {
        isOn.accept(true);
        world.after(fault.durationNanos(), () -> isOn.accept(false));
    }

    private void flap(SimulatedMachine machine, long slowness, long untilNanos) {
        boolean goesOn = world.nowNanos() < untilNanos;
        for (SimulatedMachine other : othersThan(machine)) {
            world.network().slow(machine, other, goesOn ? slowness : 0);
            world.network().slow(other, machine, goesOn ? slowness : 0);
            if (goesOn && random.nextBoolean()) {
                world.network().breakLinks(machine, other);
            }
        }
        if (goesOn) {
            long pause = 1 + random.nextLong(FLAP_MAX_NANOS);
            world.after(Math.min(pause, untilNanos - world.nowNanos()), () -> flap(machine, slowness, untilNanos));
        }
    }

    private void slowSender(SimulatedMachine machine, long nanos) {
        othersThan(machine).forEach(other -> world.network().slow(machine, other, nanos));
    }

    private List<SimulatedMachine> othersThan(SimulatedMachine machine) {
        return world.machines().stream().filter(other -> other != machine).toList();
    }

    private void partition(long side, boolean cut) {
        for (SimulatedMachine one : world.machines()) {
            for (SimulatedMachine other : world.machines()) {
                if (((side >>> one.index()) & 1) != ((side >>> other.index()) & 1)) {
                    world.network().cut(one, other, cut);
                }
            }
        }
    }

    /** The machines of a node's data center, those too that may be added, as bits. */
    private static long datacenterMask(int node) {
        long mask = 0;
        for (int i = 0; i < MAX_NODES; i++) {
            mask |= Workload.datacenterOf(i) == Workload.datacenterOf(node) ? 1L << i : 0;
        }
        return mask;
    }

    /**
     * A write is lost if all replicas that have it lose power before their sync. And a member that is being removed is
     * not waited for. So without {@code appendfsync always} one node forgets at a time, and none while a member leaves.
     */
    private boolean mayLosePower() {
        return deployment.syncsEveryWrite() || (!isAnyoneForgetful() && sentAway.stream().allMatch(this::isGone));
    }

    private boolean isAnyoneForgetful() {
        forgetful.removeIf(index -> machine(index).isOn() && !nodes.get(index).store().mayHaveForgotten());
        return !forgetful.isEmpty();
    }

    private void crash(int index, long nanos, boolean powerLoss) {
        SimulatedMachine machine = machine(index);
        if (!machine.isOn()) {
            return;
        }
        if (powerLoss) {
            forgetful.add(index);
        }
        machine.crash(powerLoss);
        nodes.get(index).crash();
        crashListeners.forEach(Runnable::run);
        world.after(nanos, () -> restart(machine));
    }

    /**
     * Starts the process again; where its disk is full, again and again, as a supervisor does. Any other failure to
     * start is a failure of the run.
     */
    private void restart(SimulatedMachine machine) {
        if (machine.isOn()) {
            return;
        }
        machine.switchOn();
        deployment.maybeUpgrade(machine.index());
        try {
            SimulatedNode next = factory.create(setup(machine));
            nodes.set(machine.index(), next);
            next.start();
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof DiskFullException)) {
                throw e;
            }
            machine.crash(false);
            world.after(RESTART_NANOS, () -> restart(machine));
        }
    }

    /** Ends what may have outlasted its time because faults overlapped. */
    void heal() {
        for (SimulatedMachine machine : world.machines()) {
            machine.slowness(0);
            machine.diskFull(false);
            for (SimulatedMachine other : world.machines()) {
                world.network().slow(machine, other, 0);
                if (world.network().isCut(machine, other)) {
                    world.network().cut(machine, other, false);
                }
            }
        }
    }

    void close() {
        nodesWhere(_ -> true).values().forEach(SimulatedNode::close);
    }
}
