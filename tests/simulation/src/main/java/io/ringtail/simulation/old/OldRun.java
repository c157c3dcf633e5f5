package io.ringtail.simulation.old;

import io.ringtail.simulation.SimulationOptions;
import io.ringtail.simulation.SimulationResult;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Makes the cluster of a seed, takes it through its {@link Episodes}, and reports a broken promise. Confined to one
 * thread; {@link #run} is called once.
 */
final class OldRun {
    /** A cluster of this size or more is costly, so all of these sizes share one chance. */
    private static final int LARGE = 7;

    /** One seed in so many has data centers, unless the options ask for three nodes or fewer. */
    private static final int DATACENTERS_EVERY = 6;

    private static final int[] FIRST_NODES = {1, 1, 1, 1, 1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 6, LARGE};

    private final SimulatedWorld world;
    private final Journal journal;
    private final KeyPool pool;
    private final AgingCluster cluster;
    private final Requester requester;
    private final Episodes episodes;
    private final int firstNodes;
    private final boolean hasDatacenters;

    OldRun(long seed, SimulationOptions options) {
        world = new SimulatedWorld(seed);
        RandomGenerator random = world.newRandom();
        journal = new Journal(world);
        hasDatacenters = options.flaws().isEmpty()
                ? (options.nodes() == 0 || options.nodes() > 3) && seed % DATACENTERS_EVERY == 3
                : !Collections.disjoint(options.flaws(), DatacenterEpisodes.FLAWS);
        if (hasDatacenters) {
            firstNodes = Math.min(3, 1 + (1 + random.nextInt(6)) / 2);
            pool = new KeyPool(firstNodes, random);
        } else {
            firstNodes = options.nodes() == 0 ? drawNodeCount(random) : options.nodes();
            pool = KeyPool.draw(random, firstNodes);
        }
        // Racks, weights and upgrades would only make the runs rarer that show a planted flaw.
        Fleet fleet = options.flaws().isEmpty() ? Fleet.draw(new SplittableRandom(-seed)) : Fleet.UNIFORM;
        cluster = new AgingCluster(
                world, journal, pool.keyspaces(), options.flaws(), hasDatacenters ? fleet.upgraded() : fleet);
        requester = new Requester(world);
        episodes = new Episodes(world, random, journal, pool, cluster, requester);
    }

    private static int drawNodeCount(RandomGenerator random) {
        int count = FIRST_NODES[random.nextInt(FIRST_NODES.length)];
        return count == LARGE ? random.nextInt(LARGE, Episodes.NODES_MAX + 1) : count;
    }

    Set<Milestone> reached() {
        return journal.reached();
    }

    SimulationResult run() {
        return new WitnessedRun(world, journal, cluster, this::heldRecords)
                .judge(this::live, firstNodes, requester::commandCount);
    }

    private String heldRecords(String key) {
        return cluster.running().stream()
                .filter(_ -> pool.all.contains(key))
                .map(node -> "\n    " + node + " holds " + Lives.held(node, key))
                .collect(Collectors.joining());
    }

    private void live() throws IOException {
        if (hasDatacenters) {
            new DatacenterEpisodes(episodes).live();
        } else {
            episodes.live(firstNodes);
        }
    }
}
