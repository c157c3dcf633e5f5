package io.ringtail.simulation.old;

import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.SimulationOptions;
import io.ringtail.simulation.SimulationResult;
import io.ringtail.simulation.SoleLead;
import io.ringtail.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * {@code ringtail simulate --planned}: an operator changes a cluster under load, and no command may fail. Nothing
 * breaks, but machines stand still for moments, as busy ones do. Confined to one thread.
 */
public final class PlannedRun {
    private enum Change {
        JOIN,
        LEAVE,
        RESTART,
        WEIGHT,
        /** Members give their shards away and take them back, in quick succession. */
        HAND_OVERS
    }

    private static final int CHANGES = 3;
    private static final int REPLICAS = 3;
    private static final int NODES_MAX = 6;
    private static final int REST_MILLIS = 400;

    /** The longest hiccup of a run is one of these. All are far below {@code peer-timeout}. */
    private static final int[] HICCUP_MILLIS = {2, 30, 150};

    private final SimulatedWorld world;
    private final RandomGenerator random;
    private final Journal journal;
    private final AgingCluster cluster;
    private final StrictClients clients;
    private final int firstNodes;
    private final int hiccupMillisMax;

    private PlannedRun(long seed, SimulationOptions options) {
        world = new SimulatedWorld(seed);
        random = world.newRandom();
        journal = new Journal(world);
        firstNodes = options.nodes() == 0 ? random.nextInt(REPLICAS, NODES_MAX) : Math.max(REPLICAS, options.nodes());
        hiccupMillisMax = HICCUP_MILLIS[random.nextInt(HICCUP_MILLIS.length)];
        int replicas = firstNodes > 4 && random.nextInt(3) == 0 ? 5 : REPLICAS;
        Keyspace keyspace = new Keyspace("", replicas, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        cluster = new AgingCluster(world, journal, List.of(keyspace), options.flaws());
        clients = new StrictClients(cluster, journal, random);
    }

    public static SimulationResult run(long seed, SimulationOptions options) {
        PlannedRun run = new PlannedRun(seed, options);
        return new WitnessedRun(run.world, run.journal, run.cluster, _ -> "")
                .judge(run::live, run.firstNodes, run.clients::commandCount);
    }

    private void live() {
        cluster.repairSeldom();
        for (int i = 0; i < firstNodes; i++) {
            cluster.join();
        }
        cluster.awaitCalm();
        if (firstNodes == REPLICAS && random.nextBoolean() && SoleLead.bringAbout(world, cluster.running())) {
            journal.note("one member leads all shards");
        }
        cluster.indexes().forEach(clients::connect);
        hiccup();
        for (int i = 0; i < CHANGES; i++) {
            cluster.pass(REST_MILLIS);
            make(Change.values()[random.nextInt(Change.values().length)]);
            cluster.awaitMoves();
            clients.checkNoneFailed();
        }
        cluster.pass(REST_MILLIS);
        clients.finish(new Requester(world));
    }

    private int drawMember() {
        return cluster.indexes().get(random.nextInt(cluster.size()));
    }

    private void make(Change change) {
        int member = drawMember();
        if (change != Change.RESTART && (change == Change.HAND_OVERS || random.nextInt(3) == 0)) {
            handOverAndBack();
        }
        switch (change) {
            case JOIN -> clients.connect(cluster.join());
            case LEAVE -> leave(member);
            case RESTART -> restart(member);
            case WEIGHT -> cluster.reweigh(member);
            case HAND_OVERS -> cluster.pass(2 * REST_MILLIS);
        }
    }

    private void leave(int member) {
        if (cluster.size() == REPLICAS) {
            clients.connect(cluster.join());
            cluster.awaitMoves();
        }
        clients.dismiss(member);
        cluster.beginLeave(member);
        cluster.endLeave(member);
    }

    private void restart(int member) {
        clients.dismiss(member);
        cluster.retire(member);
        cluster.pass(random.nextInt(REST_MILLIS));
        cluster.start(member);
        cluster.await("all links are up", () -> cluster.running().stream().allMatch(SimulatedNode::reachesAll));
        clients.connect(member);
    }

    /** For a second, members take turns at ranking low. So they often disagree on who should stand for a shard. */
    private void handOverAndBack() {
        journal.note("leaders give way and come back");
        for (int millis = 0; millis < 1000; millis += 50 + random.nextInt(300)) {
            SimulatedNode node = cluster.node(drawMember());
            world.afterMillis(millis, () -> node.leadership().warmsUp(true));
            world.afterMillis(
                    millis + 100 + random.nextInt(300), () -> node.leadership().warmsUp(false));
        }
    }

    private void hiccup() {
        int member = drawMember();
        int millis = 1 + random.nextInt(hiccupMillisMax);
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        if (cluster.machine(member).isOn() && cluster.node(member).isReady()) {
            switch (random.nextInt(4)) {
                case 0 -> cluster.machine(member).stallDisk(nanos);
                case 1 ->
                    cluster.node(member).entrance(random.nextInt(2)).loop().pause(nanos);
                default -> cluster.machine(member).pause(nanos);
            }
        }
        world.afterMillis(millis + 1 + random.nextInt(10), this::hiccup);
    }
}
