package io.ringtail.server.old;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * What happens to a cluster as it grows old. Each episode begins and ends with a calm cluster of the same size.
 *
 * <p>Nothing is read in a quiet span. A read of an expired key would replace it by a tombstone, and so spare the
 * cluster the case that is to be tested. Confined to the test's thread.
 */
final class SoakEpisodes {
    enum SoakEpisode {
        SECOND_LIFE,
        COMPACTION,
        KILL,
        BACKUP,
        STOP,
        KILL_ALL,
        FRESH_EXPIRY,
        CLEAR,
        EXCURSION,
        DOWN_TO_ONE,
        OLD_COPY
    }

    /** Of so many members one may be away. */
    private static final int TOLERANT_MEMBERS = 3;

    private static final int EDITS = 15;

    private final Path directory;
    private final SoakCluster cluster;
    private final TwinClient client;
    private final SoakJournal journal;
    private final Random random;
    private final SoakWork work;
    private int rests;

    SoakEpisodes(Path directory, SoakCluster cluster, TwinClient client, SoakJournal journal, Random random) {
        this.directory = directory;
        this.cluster = cluster;
        this.client = client;
        this.journal = journal;
        this.random = random;
        work = new SoakWork(cluster, client, journal, new Random(random.nextLong()));
    }

    void begin(int nodes) throws IOException {
        cluster.join(1);
        cluster.awaitCalm();
        cluster.join(nodes - 1);
        cluster.awaitCalm();
        work.fill();
    }

    void play(SoakEpisode episode) throws IOException {
        journal.announce(episode + " on " + cluster.members());
        work();
        switch (episode) {
            case SECOND_LIFE -> secondLife();
            case COMPACTION -> compact(work.drawNode());
            case KILL -> restart(SoakState.KILLED);
            case STOP -> restart(SoakState.STOPPED);
            case BACKUP ->
                new SoakBackups(directory.resolve("backups"), cluster, client, work, journal)
                        .restoreRandomMoment(random);
            case KILL_ALL -> killAll();
            case FRESH_EXPIRY -> useSoonAfterExpiry();
            case CLEAR -> clear();
            case EXCURSION -> excursion();
            case DOWN_TO_ONE -> downToOne();
            case OLD_COPY -> startOnOldCopy();
        }
        cluster.assertSound();
    }

    // ---- lives of keys

    private void secondLife() throws IOException {
        rest();
        reuse();
    }

    /** Most keys end, and a quiet span lets their ends settle. */
    private void rest() throws IOException {
        work.fill();
        if (rests++ % 2 == 0) {
            restWithRemains();
        } else {
            restWithPurges();
        }
        journal.note("all has settled");
    }

    /** Compaction soon rewrites a table that is mostly dead. So the dead records get a table among many live ones. */
    private void restWithRemains() throws IOException {
        save(cluster.members());
        work.writeLastingFields();
        long endMillis = work.endLives();
        save(cluster.members());
        cluster.awaitSettled(cluster.members(), endMillis);
    }

    /** Some members purge the dead records, and others keep them in memory. */
    private void restWithPurges() throws IOException {
        long endMillis = work.endLives();
        save(someMembers());
        // The members do not learn of the settled time at the same moment, and a write may come in between.
        cluster.awaitSettled(List.of(work.drawNode()), endMillis);
        save(someMembers());
    }

    private List<Integer> someMembers() {
        return cluster.members().stream().filter(_ -> random.nextBoolean()).toList();
    }

    private void reuse() throws IOException {
        work.beginNextLives();
        compareAll(work.drawNode());
        for (int node : cluster.members()) {
            flush(node);
        }
    }

    private void useSoonAfterExpiry() throws IOException {
        work.fill();
        cluster.awaitTime(work.endLives() + SoakCluster.DRIFT_MILLIS);
        work();
        flush(work.drawNode());
        journal.reach(SoakState.USED_SOON_AFTER_EXPIRY);
    }

    private void clear() throws IOException {
        client.clear(work.drawNode());
        work();
        flush(work.drawNode());
        journal.reach(SoakState.DATABASE_CLEARED);
    }

    // ---- restarts

    private void restart(SoakState how) throws IOException {
        int node = work.drawNode();
        if (how == SoakState.KILLED) {
            cluster.kill(node);
        } else {
            cluster.stop(node);
        }
        if (cluster.members().size() >= TOLERANT_MEMBERS) {
            work();
        }
        startAndCompare(List.of(node));
        journal.reach(how);
    }

    private void killAll() throws IOException {
        for (int node : cluster.members()) {
            cluster.kill(node);
        }
        startAndCompare(cluster.members());
        journal.reach(SoakState.ALL_KILLED);
    }

    /** A node is read as soon as it is back, before hints and anti-entropy hide what it believes. */
    private void startAndCompare(List<Integer> nodes) throws IOException {
        cluster.start(nodes);
        compareAll(nodes.getFirst());
        cluster.awaitCalm();
        compareAll(work.drawNode());
    }

    private void startOnOldCopy() throws IOException {
        List<Integer> added =
                grow(Math.max(0, TOLERANT_MEMBERS - cluster.members().size()));
        work.fill();
        work.useUnreplicated(false);
        int node = work.drawNode();
        Path copy = directory.resolve("copy");
        cluster.stop(node);
        SoakDirectories.copy(cluster.data(node), copy);
        startAndCompare(List.of(node));
        rest();

        // Members that start again know only what they keep on their disks.
        List<Integer> restarted = new ArrayList<>(List.of(node));
        cluster.members().stream()
                .filter(other -> other != node && random.nextBoolean())
                .forEach(restarted::add);
        for (int each : restarted) {
            cluster.stop(each);
        }
        journal.note("n" + node + " gets the copy");
        SoakDirectories.delete(cluster.data(node));
        Files.move(copy, cluster.data(node));
        startAndCompare(restarted);
        journal.reach(SoakState.OLD_COPY_STARTED);
        work.useUnreplicated(true);
        work();
        flush(node);
        shrink(added);
    }

    // ---- members

    /** Partitions go to new members, their keys end there, and the partitions return. */
    private void excursion() throws IOException {
        List<Integer> added = grow(1 + random.nextInt(2));
        rest();
        cluster.beginLeave(added);
        cluster.endLeave(added);
        journal.reach(SoakState.PARTITIONS_RETURNED);
        reuse();
    }

    /** Any member may be the one that stays. A single node gets a peer first. */
    private void downToOne() throws IOException {
        int size = cluster.members().size();
        grow(size == 1 ? 1 : 0);
        List<Integer> leaving = new ArrayList<>(cluster.members());
        Collections.shuffle(leaving, random);
        shrink(leaving.subList(1, leaving.size()));
        rest();
        if (random.nextBoolean()) {
            reuse();
            grow(size - 1);
        } else {
            cluster.join(size - 1);
            cluster.awaitCalm();
            reuse();
        }
    }

    private List<Integer> grow(int count) throws IOException {
        List<Integer> added = cluster.join(count);
        if (count > 0) {
            work();
            cluster.awaitCalm();
            compareAll(added.getFirst());
        }
        return added;
    }

    private void shrink(List<Integer> leaving) throws IOException {
        if (!leaving.isEmpty()) {
            cluster.beginLeave(leaving);
            work();
            cluster.endLeave(leaving);
            compareAll(work.drawNode());
        }
    }

    // ---- work, flushes and comparisons

    private void work() throws IOException {
        for (int i = 0; i < EDITS; i++) {
            List<String> keys = work.step();
            int draw = random.nextInt(40);
            if (draw == 0) {
                flush(work.drawNode());
            } else if (draw < 10) {
                client.compare(work.drawNode(), keys);
            }
        }
    }

    /** No command asks for a compaction, so the node gets tables until it merges some. */
    private void compact(int node) throws IOException {
        long before = cluster.figure(node, "everything", "compactions");
        cluster.await("n" + node + " compacts", () -> {
            for (int i = 0; i < EDITS / 3; i++) {
                work.step();
            }
            flush(node);
            return cluster.figure(node, "everything", "compactions") > before;
        });
        compareAll(node);
        journal.reach(SoakState.COMPACTED);
    }

    private void save(List<Integer> nodes) throws IOException {
        for (int node : nodes) {
            journal.note("n" + node + " flushes");
            assertThat(cluster.text(node, "SAVE")).isEqualTo("OK");
        }
    }

    private void flush(int node) throws IOException {
        save(List.of(node));
        compareAll(node);
        journal.reach(SoakState.FLUSHED);
    }

    /** A scan needs the keyspace with one replica too, and so all members. */
    private void compareAll(int node) throws IOException {
        client.compare(node, work.names());
        if (cluster.areAllRunning()) {
            client.compareScan(node);
        }
    }
}
