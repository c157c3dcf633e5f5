package io.ringtail.simulation.old;

import io.ringtail.engine.Store;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Witnesses;
import io.ringtail.simulation.SimulatedNode;
import io.ringtail.simulation.SoleLead;
import io.ringtail.simulation.node.NodeWaits;
import io.ringtail.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One life of a cluster, as a series of episodes that the seed chooses. The client works before, during and after each
 * of them, and all keys are compared with the model after each flush, compaction and restart.
 *
 * <p>Nothing is read in a quiet span: a read of an expired key would replace it by a tombstone, and so spare the
 * cluster the case that is to be tested. Confined to one thread; {@link #live} is called once.
 */
final class Episodes {
    static final int NODES_MAX = 12;

    private static final int EPISODES_MAX = 3;
    private static final int EDITS_MAX = 30;
    private static final int RESTORES = 3;
    private static final int BACKED_UP_EDITS = 8;

    /** In this time the others replace a leader that is lost. */
    static final int ELECTION_MILLIS = 1_500;

    private static final int SLEEP_DAYS_MAX = 90;

    /** Of so many replicas one may be away. */
    private static final int TOLERANT_REPLICAS = 3;

    final SimulatedWorld world;
    private final RandomGenerator random;
    final Journal journal;
    final KeyPool pool;
    final AgingCluster cluster;
    final Requester requester;
    final ModelClient client;
    private final Edits edits;
    private final Lives lives;

    /** What keeps the cluster from being calm; null if nothing does. */
    private @Nullable Trouble trouble;

    /** @param absent members that the client does not use meanwhile */
    record Trouble(List<Integer> absent, Runnable end) {}

    Episodes(
            SimulatedWorld world,
            RandomGenerator random,
            Journal journal,
            KeyPool pool,
            AgingCluster cluster,
            Requester requester) {
        this.world = world;
        this.random = random;
        this.journal = journal;
        this.pool = pool;
        this.cluster = cluster;
        this.requester = requester;
        client = new ModelClient(cluster, requester, journal);
        edits = new Edits(world.newRandom());
        lives = new Lives(cluster, journal);
    }

    void live(int firstNodes) throws IOException {
        for (int i = 0; i < firstNodes; i++) {
            cluster.join();
        }
        heal();
        int episodes = 1 + random.nextInt(EPISODES_MAX);
        if (!cluster.older().isEmpty()) {
            work();
            upgrade(random.nextInt(firstNodes));
        } else if (firstNodes == 1 && random.nextInt(3) != 0) {
            excursion();
            episodes--;
        } else if (firstNodes == TOLERANT_REPLICAS && toleratesAbsence() && random.nextInt(5) == 0) {
            emptyExcursion();
            episodes--;
        }
        for (; episodes > 0; episodes--) {
            switch (random.nextInt(cluster.fleet.weightMax() > 1 ? 14 : 10)) {
                case 0 -> secondLife();
                case 1, 2 -> restart(drawNode());
                case 3 -> cutOff(drawNode());
                case 4 -> excursion();
                case 5 -> resize();
                case 6, 7 -> startOnOldCopy();
                case 8, 9 -> restoreBackup();
                default -> reweigh();
            }
        }
        finishUpgrade();
        end();
    }

    void end() throws IOException {
        secondLife();
        for (int index : cluster.indexes()) {
            flush(index);
        }
        compact(drawNode());
        client.compareScan(drawNode(), pool.all);
        if (TimeUnit.NANOSECONDS.toDays(world.nowNanos()) > 60) {
            journal.reach(Milestone.MONTHS_PASSED);
        }
    }

    // ---- episodes

    void secondLife() throws IOException {
        work();
        rest();
        work();
    }

    /** A quiet span, in which all deletions and short lives settle. Some nodes purge them afterwards. */
    private void rest() throws IOException {
        long throughMillis = cluster.nowMillis() + Edits.SHORT_LIFE_MILLIS_MAX + NodeWaits.OLD.driftMaxMillis();
        if (random.nextInt(3) != 0) {
            cluster.sleep(1 + random.nextInt(SLEEP_DAYS_MAX));
        }
        cluster.pass(Math.max(0, throughMillis - cluster.nowMillis()));
        // The members do not learn of it at the same moment, and a write may come in between.
        List<SimulatedNode> awaited = random.nextBoolean() ? cluster.running() : List.of(cluster.node(drawNode()));
        cluster.await(
                "deletions settle",
                () -> cluster.size() == 1
                        || awaited.stream()
                                .allMatch(node -> pool.all.stream()
                                        .allMatch(key -> AgingCluster.isSettledAt(node, key, throughMillis))));
        heal();
        journal.note("all has settled");
        for (int index : cluster.indexes()) {
            if (random.nextInt(3) == 0) {
                compact(index);
            }
        }
    }

    private void restart(int index) throws IOException {
        cluster.takeDown(index);
        trouble = new Trouble(List.of(index), () -> cluster.start(index));
        workWithout(index);
    }

    /** Upgrades so many members, one after the other. The client works during about two of the restarts. */
    private void upgrade(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int index = draw(cluster.older());
            cluster.installUpgrade(index);
            if (random.nextInt(cluster.size()) < 2) {
                restart(index);
            } else {
                cluster.takeDown(index);
                cluster.start(index);
                readOnReturn(index);
            }
        }
    }

    private void finishUpgrade() throws IOException {
        upgrade(cluster.older().size());
        if (cluster.size() > 1 && !cluster.topology().hasTeams()) {
            cluster.regroup(drawNode());
            workWhileMoving(new Trouble(List.of(), () -> {}));
        }
    }

    private void reweigh() throws IOException {
        work();
        cluster.reweigh(drawNode());
        workWhileMoving(new Trouble(List.of(), () -> {}));
    }

    private void cutOff(int index) throws IOException {
        if (toleratesAbsence()) {
            beginCut(index);
            workWithout(index);
        }
    }

    private void beginCut(int index) {
        journal.reach(Milestone.CUT_OFF);
        cluster.cutOff(index, true);
        trouble = new Trouble(List.of(index), () -> cluster.cutOff(index, false));
    }

    private void workWithout(int index) throws IOException {
        if (toleratesAbsence()) {
            cluster.pass(random.nextInt(ELECTION_MILLIS));
            work();
        }
        readOnReturn(index);
    }

    /** The member is read as soon as it is back, before hints and anti-entropy hide what it believes. */
    private void readOnReturn(int index) {
        endTrouble();
        if (Witnesses.ARE_ON) {
            new StampWitness(cluster).checkStamps();
        }
        client.compare(index, pool.strict);
        heal();
        client.compare(index, pool.all);
    }

    private boolean toleratesAbsence() {
        return Math.min(cluster.size(), pool.replicationFactor) >= TOLERANT_REPLICAS;
    }

    /** Partitions go to new members, change there, and return. */
    private void excursion() throws IOException {
        // Collections that are changed again and again become resident.
        for (int i = 0; i < 3; i++) {
            forEachKey(key -> edits.grow(client.model(), key, cluster.nowMillis()));
        }
        List<Integer> added = grow(Math.min(1 + random.nextInt(3), NODES_MAX - cluster.size()));
        work();
        if (random.nextInt(4) != 0) {
            apply(Edits.delete(client.model(), pool.strict));
            rest();
            compactAll();
        }
        shrink(added);
        cutOff(drawNode());
    }

    /**
     * The same with nothing to move in either direction, so that no write tells a node that its memory of a slot is
     * outdated. No read does either, until a member has missed writes.
     */
    private void emptyExcursion() throws IOException {
        cluster.awaitSync(requester);
        List<Integer> added = Stream.generate(cluster::join).limit(2).toList();
        heal();
        cluster.awaitSync(requester);
        forEachKey(key -> edits.setString(client.model(), key));
        forEachKey(key -> Edits.delete(client.model(), List.of(key)));
        rest();
        compactAll();
        added.forEach(cluster::beginLeave);
        added.forEach(cluster::endLeave);
        heal();
        journal.reach(Milestone.EMPTY_PARTITION_RETURNED);
        int index = drawNode();
        beginCut(index);
        cluster.pass(ELECTION_MILLIS);
        forEachKey(key -> edits.setString(client.model(), key));
        readOnReturn(index);
    }

    private void forEachKey(Function<String, Edit> editOf) {
        for (String key : pool.strict) {
            Edit edit = editOf.apply(key);
            client.apply(drawNode(), edit, edit.transaction(), this::heal);
        }
    }

    private void resize() throws IOException {
        if (cluster.size() == 1 || (cluster.size() < NODES_MAX && random.nextInt(3) == 0)) {
            List<Integer> ignored = grow(1);
        } else {
            List<Integer> leaving = new ArrayList<>(cluster.indexes());
            Collections.shuffle(leaving, random);
            shrink(leaving.subList(0, random.nextBoolean() ? 1 : leaving.size() - 1));
        }
    }

    private List<Integer> grow(int count) throws IOException {
        List<Integer> added =
                Stream.generate(cluster::join).limit(Math.max(0, count)).toList();
        workWhileMoving(new Trouble(added, () -> {}));
        return added;
    }

    private void shrink(List<Integer> leaving) throws IOException {
        leaving.forEach(cluster::beginLeave);
        workWhileMoving(new Trouble(leaving, () -> leaving.forEach(cluster::endLeave)));
    }

    void workWhileMoving(Trouble move) throws IOException {
        trouble = move;
        if (cluster.isMixed()) {
            journal.reach(Milestone.MOVED_WHILE_MIXED);
        }
        for (int left = random.nextBoolean() ? 0 : EDITS_MAX; left > 0 && trouble != null; left--) {
            cluster.pass(random.nextInt(150));
            step();
        }
        heal();
        client.compare(drawNode(), pool.all);
    }

    /** The other members may have started again meanwhile, and so know only what they keep on their disks. */
    private void startOnOldCopy() throws IOException {
        // Older programs do not recognize an old copy.
        finishUpgrade();
        work();
        if (!toleratesAbsence()) {
            return;
        }
        int index = drawNode();
        journal.note("the disk of n" + index + " is copied");
        SimulatedFileSystem copy = cluster.machine(index).disk().copy();
        copy.moveTo(world.nowNanos());
        List<String> copied = pool.all.stream()
                .filter(key -> client.model().get(key, cluster.nowMillis()) != null)
                .toList();
        work();
        rest();
        if (copied.stream().anyMatch(key -> lives.isSettledDead(client.model(), key))) {
            journal.reach(Milestone.OLD_COPY_STARTED);
        }
        List<Integer> restarted = cluster.indexes().stream()
                .filter(other -> other != index && random.nextInt(4) != 0)
                .toList();
        for (int other : restarted) {
            compact(other);
        }
        cluster.takeDown(index);
        for (int other : restarted) {
            cluster.takeDown(other);
            cluster.start(other);
        }
        journal.note("n" + index + " gets the copy");
        cluster.machine(index).replaceDisk(copy);
        trouble = new Trouble(List.of(index), () -> cluster.start(index));
        workWithout(index);
    }

    private void restoreBackup() throws IOException {
        work();
        PastModels past = new PastModels(world, cluster, journal, pool.strict, cluster.flaws);
        AtomicBoolean isWorking = new AtomicBoolean(true);
        requester.writeBeside(cluster.node(drawNode()), isWorking::get);
        for (int i = 0; i < BACKED_UP_EDITS; i++) {
            long fromMillis = cluster.nowMillis();
            int resetsBefore = client.resetCount();
            KeyModel before = client.model();
            Edit edit = drawEdit();
            boolean isScript = edit.commands().size() > 1 && random.nextBoolean();
            apply(edit, isScript ? edit.script(true) : edit.transaction(), () -> {
                // A cluster does not come to rest while the other client writes.
                isWorking.set(false);
                heal();
            });
            if (client.resetCount() > resetsBefore || !client.model().equals(edit.result())) {
                // The edit has met an expiry or has failed, so the states in between are not known.
                break;
            }
            past.add(fromMillis, cluster.nowMillis(), before, edit.result());
        }
        isWorking.set(false);
        past.restoreSome(random, RESTORES);
    }

    void endTrouble() {
        Trouble ended = trouble;
        trouble = null;
        if (ended != null) {
            ended.end.run();
        }
    }

    void heal() {
        endTrouble();
        cluster.awaitCalm();
        lives.notePlacement(pool.all);
        if (Witnesses.ARE_ON) {
            new StampWitness(cluster).checkStampsAndTrust(pool.strict);
        }
    }

    // ---- the client's work

    void work() throws IOException {
        if (trouble == null && cluster.size() == 3 && world.seed() % 4 == 0 && cluster.flaws.isEmpty()) {
            journal.note("a sole leader: " + SoleLead.bringAbout(world, cluster.running()));
        }
        for (int left = EDITS_MAX / 2 + random.nextInt(EDITS_MAX); left > 0; left--) {
            step();
        }
    }

    void workDuring(Trouble begun) throws IOException {
        trouble = begun;
        work();
    }

    private void step() throws IOException {
        int draw = random.nextInt(600);
        if (draw < 20) {
            flush(drawNode());
        } else if (draw < 25) {
            compact(drawNode());
        } else if (draw == 25 && trouble == null) {
            journal.reach(Milestone.DATABASE_CLEARED);
            Edit clear = new Edit(pool.all, List.of("FLUSHDB"), client.model().without(pool.all));
            client.apply(drawNode(), clear, clear.commands(), this::heal);
        } else {
            apply(drawEdit());
        }
    }

    /** A transaction on several slots runs at the client's node, so each key meets many writers. */
    private Edit drawEdit() {
        long nowMillis = cluster.nowMillis();
        String key = draw(usableKeys());
        boolean isStrict = KeyPool.isStrict(key);
        Edit edit = edits.draw(client.model(), key, isStrict ? draw(pool.strict) : key, nowMillis);
        while (isStrict && random.nextInt(5) < 2) {
            edit = edit.then(
                    edits.draw(edit.result(), random.nextInt(4) == 0 ? key : draw(pool.strict), key, nowMillis));
        }
        return edit;
    }

    private void apply(Edit edit) {
        apply(edit, random.nextInt(8) == 0 ? edit.script(random.nextInt(8) == 0) : edit.transaction(), this::heal);
    }

    private void apply(Edit edit, List<String> requests, Runnable heal) {
        lives.before(client.model(), edit);
        client.apply(drawNode(), edit, requests, heal);
        if (random.nextInt(4) == 0) {
            client.compare(drawNode(), edit.keys());
        }
    }

    private void flush(int index) throws IOException {
        journal.note("n" + index + " flushes");
        journal.reach(Milestone.FLUSHED);
        cluster.node(index).store().flush();
        client.compare(index, usableKeys());
    }

    private void compactAll() throws IOException {
        for (int index : cluster.indexes()) {
            compact(index);
        }
    }

    private void compact(int index) throws IOException {
        journal.note("n" + index + " flushes and compacts");
        Store store = cluster.node(index).store();
        long before = store.statistics().compactions();
        store.flush();
        store.compact();
        if (store.statistics().compactions() > before) {
            journal.reach(Milestone.COMPACTED);
        }
        client.compare(index, usableKeys());
    }

    /** A sloppy keyspace behaves as one Redis only while the cluster is calm. */
    private List<String> usableKeys() {
        return trouble == null ? pool.all : pool.strict;
    }

    private int drawNode() {
        List<Integer> absent = trouble == null ? List.of() : trouble.absent;
        return draw(cluster.indexes().stream()
                .filter(index -> !absent.contains(index))
                .toList());
    }

    <T> T draw(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
