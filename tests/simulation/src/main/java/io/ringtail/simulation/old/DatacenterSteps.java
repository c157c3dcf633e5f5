package io.ringtail.simulation.old;

import io.ringtail.cluster.topology.DatacenterChanges;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** What an operator or bad luck does to data centers of an {@link AgingCluster}. Confined to the world's thread. */
final class DatacenterSteps implements AutoCloseable {
    static final String FENCE_CHECKER = "LostMembersAreFenced";

    private static final long FENCE_MILLIS = 3_000;
    private static final long RESTART_MILLIS = 2_000;

    private final SimulatedWorld world;
    private final AgingCluster cluster;
    private final Journal journal;

    /** By machine, the nodes that the cluster goes on without. */
    private final Map<Integer, SimulatedNode> outcasts = new TreeMap<>();

    DatacenterSteps(SimulatedWorld world, AgingCluster cluster, Journal journal) {
        this.world = world;
        this.cluster = cluster;
        this.journal = journal;
    }

    /** @param millis in each direction */
    void setDistance(long millis) {
        world.network()
                .distance(
                        (from, to) -> !cluster.datacenterOf(from.index()).equals(cluster.datacenterOf(to.index())),
                        TimeUnit.MILLISECONDS.toNanos(millis));
    }

    List<String> names() {
        return cluster.indexes().stream()
                .map(cluster::datacenterOf)
                .distinct()
                .sorted()
                .toList();
    }

    List<Integer> indexesIn(String name) {
        return cluster.indexes().stream()
                .filter(index -> cluster.datacenterOf(index).equals(name))
                .toList();
    }

    List<Integer> join(String name, int nodes) {
        return Stream.generate(() -> cluster.join(name)).limit(nodes).toList();
    }

    void add(String name) {
        change(name + " is added", now -> DatacenterChanges.added(now, name, 0, Set.of()));
    }

    void remove(String name) {
        change(name + " is removed", now -> DatacenterChanges.removed(now, name));
    }

    void setHome(String prefix, List<String> home) {
        change(
                "'" + prefix + "' gets the home " + home,
                now -> now.next(
                        now.members(),
                        now.owners(),
                        now.keyspaces().stream()
                                .map(each -> each.prefix().equals(prefix) ? each.withHome(home) : each)
                                .toList()));
    }

    private void change(String what, UnaryOperator<Topology> change) {
        journal.note(what);
        Predicate<Topology> isMade = now -> {
            Topology next = change.apply(now);
            return next.keyspaces().equals(now.keyspaces()) && next.transition().equals(now.transition());
        };
        cluster.insist(
                what,
                () -> cluster.running().getFirst().propose(now -> isMade.test(now) ? now : change.apply(now)),
                () -> isMade.test(cluster.topology()));
    }

    /** The machines of a data center lose power. */
    void kill(String name) {
        journal.note(name + " dies");
        indexesIn(name).forEach(index -> outcasts.put(index, cluster.disown(index)));
        switchOutcastsOff();
    }

    /** Returns the nodes of the data center, which go on running. */
    List<SimulatedNode> cutOff(String name) {
        journal.note(name + " is cut off");
        indexesIn(name).forEach(index -> outcasts.put(index, cluster.disown(index)));
        cutOutcasts(true);
        return List.copyOf(outcasts.values());
    }

    void cutOutcasts(boolean isCut) {
        outcasts.keySet().forEach(index -> cluster.cutOff(index, isCut));
    }

    /** Asks once, as an operator would. */
    void lose(String name) {
        journal.note(name + " is declared lost");
        Set<Long> ids = Set.copyOf(cluster.topology().idsIn(name));
        if (!cluster.topology().electorate().isQuorum(id -> !ids.contains(id))) {
            journal.reach(Milestone.DATACENTER_LOST);
        }
        cluster.running().getLast().lose(ids);
        cluster.await("the survivors go on", () -> ids.stream().allMatch(cluster.topology()::shutsOut));
    }

    /** Ends the cut, and proves {@value #FENCE_CHECKER}: only the nodes that return stop serving, and for good. */
    void letOutcastsReturn() {
        cutOutcasts(false);
        cluster.pass(FENCE_MILLIS);
        checkFence();
        outcasts.replaceAll((index, node) -> {
            cluster.machine(index).crash(false);
            node.crash();
            cluster.switchOn(index);
            return cluster.disown(index);
        });
        cluster.pass(RESTART_MILLIS);
        checkFence();
        journal.reach(Milestone.DATACENTER_FENCED);
        switchOutcastsOff();
    }

    private void checkFence() {

        if (outcasts.values().stream().anyMatch(SimulatedNode::isReady)
                || !cluster.running().stream().allMatch(SimulatedNode::isReady)) {
            throw new BrokenPromise(FENCE_CHECKER, "the returned data center", "the wrong nodes serve");
        }
    }

    private void switchOutcastsOff() {
        outcasts.forEach((index, node) -> {
            cluster.machine(index).crash(true);
            node.crash();
        });
        outcasts.clear();
    }

    @Override
    public void close() {
        outcasts.values().forEach(SimulatedNode::close);
    }
}
