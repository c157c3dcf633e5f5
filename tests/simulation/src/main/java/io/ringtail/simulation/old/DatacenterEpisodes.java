package io.ringtail.simulation.old;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.simulation.SimulatedNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The episodes of a cluster whose data centers come and go. All have the same number of replicas, so no loss may cost a
 * write at {@code QUORUM}. Confined to one thread; {@link #live} is called once.
 */
final class DatacenterEpisodes {
    /** A run with one of these has data centers. */
    static final Set<Flaw> FLAWS = Set.of(
            Flaw.SURVIVORS_COUNT_MAJORITY,
            Flaw.SURVIVORS_NOT_EQUALIZED,
            Flaw.LOSS_WITHOUT_EPOCH_GAP,
            Flaw.LOST_MEMBER_SERVES,
            Flaw.LOST_MEMBER_DELIVERS_HINTS);

    private static final List<String> NAMES = List.of("dc1", "dc2", "dc3");
    private static final int DISTANCE_MILLIS_MAX = 10;

    /** A key that only the lost side writes, so the model lacks it. */
    private static final String APART = "sloppy:apart";

    /** In this time gossip finds that a member is down. */
    private static final int DETECTION_MILLIS = 4_000;

    private final Episodes life;
    private final DatacenterSteps steps;
    private final AgingCluster cluster;
    private final RandomGenerator random;
    private final Set<String> formerNames = new HashSet<>();

    DatacenterEpisodes(Episodes life) {
        this.life = life;
        cluster = life.cluster;
        random = life.world.newRandom();
        steps = new DatacenterSteps(life.world, cluster, life.journal);
    }

    void live() throws IOException {
        try (steps) {
            steps.setDistance(random.nextInt(DISTANCE_MILLIS_MAX));
            steps.join(NAMES.getFirst(), drawSize());
            life.heal();
            life.work();
            add();
            if (life.pool.replicationFactor < 3 && random.nextBoolean()) {
                add();
            }
            for (int homes = random.nextInt(3); homes > 0; homes--) {
                moveHome();
            }
            if (random.nextBoolean()) {
                life.secondLife();
            }
            String name = life.draw(steps.names());
            formerNames.add(name);
            if (random.nextInt(steps.names().size() == 2 ? 5 : 2) == 0) {
                remove(name);
            } else {
                lose(name);
            }
            if (random.nextInt(3) == 0) {
                add();
            }
            life.end();
        }
    }

    private int drawSize() {
        return life.pool.replicationFactor + (random.nextInt(3) == 0 ? 1 : 0);
    }

    private void add() throws IOException {
        String name = NAMES.stream()
                .filter(each -> !steps.names().contains(each))
                .findFirst()
                .orElseThrow();
        if (random.nextBoolean()) {
            steps.add(name);
        }
        List<Integer> added = steps.join(name, drawSize());
        steps.add(name);
        life.workWhileMoving(new Episodes.Trouble(added, () -> {}));
        life.journal.reach(formerNames.contains(name) ? Milestone.DATACENTER_ADDED_ANEW : Milestone.DATACENTER_ADDED);
    }

    private void moveHome() throws IOException {
        steps.setHome(life.draw(life.pool.keyspaces()).prefix(), List.of(life.draw(steps.names())));
        life.workWhileMoving(new Episodes.Trouble(List.of(), () -> {}));
        life.journal.reach(Milestone.HOME_MOVED);
    }

    private void remove(String name) throws IOException {
        life.work();
        life.heal();
        boolean isDead = steps.names().size() > 2 && 2 * steps.indexesIn(name).size() < cluster.size() - 1;
        if (isDead) {
            steps.kill(name);
            cluster.pass(DETECTION_MILLIS);
        }
        List<Integer> leaving = steps.indexesIn(name);
        steps.remove(name);
        life.workWhileMoving(new Episodes.Trouble(leaving, () -> leaving.forEach(cluster::endLeave)));
        life.journal.reach(isDead ? Milestone.DEAD_DATACENTER_REMOVED : Milestone.DATACENTER_REMOVED);
    }

    /** The last writes reach as few survivors as a quorum allows, and no anti-entropy helps the others. */
    private void lose(String name) throws IOException {
        life.work();
        life.heal();
        List<Integer> survivors = new ArrayList<>(cluster.indexes());
        survivors.removeAll(steps.indexesIn(name));
        Collections.shuffle(survivors, random);
        List<Integer> behind = survivors.subList(0, life.pool.replicationFactor - 1);
        behind.forEach(index -> cluster.cutOff(index, true));
        cluster.pass(Episodes.ELECTION_MILLIS);
        life.workDuring(new Episodes.Trouble(survivors, () -> behind.forEach(index -> cluster.cutOff(index, false))));
        life.world.network().lose((_, _, type) -> type == MessageType.LIST.code());
        boolean returns = random.nextBoolean();
        life.endTrouble();
        if (returns) {
            goOnApart(steps.cutOff(name).getFirst());
        } else {
            steps.kill(name);
        }
        steps.lose(name);
        if (random.nextBoolean()) {
            cluster.await(
                    "the lost members are gone",
                    () -> cluster.topology().idsIn(name).isEmpty());
        }
        if (returns) {
            steps.letOutcastsReturn();
            life.client.compare(survivors.getLast(), List.of(APART));
        }
        life.client.compare(survivors.getFirst(), life.pool.strict);
        life.world.network().lose((_, _, _) -> false);
        life.workWhileMoving(new Episodes.Trouble(List.of(), () -> {}));
    }

    /** The side that is cut off takes writes, and decides epochs if it can. The survivors must never see either. */
    private void goOnApart(SimulatedNode outcast) {
        cluster.pass(Episodes.ELECTION_MILLIS);
        life.requester.ask(outcast, List.of("SET " + APART + " 1"));
        for (int epochs = random.nextInt(10); epochs > 0; epochs--) {
            outcast.propose(now -> now.next(now.transition()));
        }
        cluster.pass(Episodes.ELECTION_MILLIS);
    }
}
