package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.settle.Forgotten;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.TokenRanges;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that is restored from an old copy brings nothing back, and nothing that lives is lost for that. */
class OldCopyTest {
    private static final int KEYS = 12;
    private static final long SETTLING_SECONDS = 8;

    private static FormedCluster form(int nodes, int replicas, Flaw... flaws) {
        Keyspace all = new Keyspace("", replicas, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        Keyspace single = new Keyspace("single:", 1, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        FormedCluster cluster = new FormedCluster(
                        1, nodes, KEYS, Mending.HINTS_AND_REPAIR, Set.of(flaws), List.of(all, single))
                .hurrying();
        assertThat(cluster.askAll(0, "SET single:%s v")).containsOnly("OK");
        return cluster;
    }

    private static void fill(FormedCluster cluster) {
        assertThat(cluster.askAll(0, "MSET live:{%s} v deleted:{%s} v expired:{%s} v"))
                .containsOnly("OK");
        assertThat(cluster.askAll(0, "SADD set:%s a b c d e f")).containsOnly("6");
    }

    private static void deleteAndSettle(FormedCluster cluster) {
        assertThat(cluster.askAll(0, "DEL deleted:{%s}")).containsOnly("1");
        assertThat(cluster.askAll(0, "PEXPIRE expired:{%s} 1")).containsOnly("1");
        assertThat(cluster.askAll(0, "SREM set:%s a")).containsOnly("1");
        cluster.runFor(SETTLING_SECONDS);
        cluster.nodes.forEach(OldCopyTest::purge);
    }

    /** Does at once what compaction would do some day. */
    private static void purge(SimulatedNode node) {
        Store store = node.store();
        Forgotten forgotten = new Forgotten(store, ((RunningNode) node).node().settledTimes());
        List<Key> keys = new ArrayList<>();
        try (StoreSession session = store.session();
                RecordCursor all = session.scanVersions(0, -1)) {
            while (all.next()) {
                if (forgotten.is(all.key(), all.record())) {
                    keys.add(
                            new Key().setEncoded(all.key().bytes(), 0, all.key().size()));
                }
            }
            store.flush();
            TokenRanges ranges = new TokenRanges.Builder()
                    .add(0, -1)
                    .build()
                    .only(key -> keys.stream().anyMatch(key::isSame));
            boolean hasMore = true;
            while (hasMore) {
                hasMore = store.discardNext(() -> ranges, new HashSet<>());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(node.contents().keySet().stream().filter(key -> key.contains("deleted:")))
                .isEmpty();
    }

    private static SimulatedFileSystem copy(FormedCluster cluster, int index) {
        SimulatedFileSystem copy = cluster.world.machines().get(index).disk().copy();
        copy.moveTo(cluster.world.nowNanos());
        return copy;
    }

    /** Stops all nodes, so that none remembers anything but its disk, and starts them with some disks replaced. */
    private static void restore(FormedCluster cluster, Map<Integer, SimulatedFileSystem> copies) {
        IntStream.range(0, cluster.nodes.size()).forEach(cluster::crash);
        copies.forEach((index, disk) -> cluster.world.machines().get(index).replaceDisk(disk));
        IntStream.range(0, cluster.nodes.size()).forEach(cluster::restart);
    }

    private static void assertRight(FormedCluster cluster) {
        for (int i = 0; i < 30; i++) {
            int node = i % cluster.nodes.size();
            assertThat(cluster.askAll(node, "EXISTS deleted:{%s} expired:{%s}")).doesNotContain("1", "2");
        }
        cluster.runFor(1);
        assertThat(cluster.askAll(0, "EXISTS deleted:{%s} expired:{%s}")).containsOnly("0");
        assertThat(cluster.askAll(0, "SISMEMBER set:%s a")).containsOnly("0");
        assertThat(cluster.askAll(0, "SISMEMBER set:%s b")).containsOnly("1");
        assertThat(cluster.askAll(0, "EXISTS live:{%s}")).containsOnly("1");
        assertThat(cluster.nodes).noneMatch(node -> node.store().mayHaveForgotten());
    }

    private static void restoreOne(FormedCluster cluster) {
        fill(cluster);
        SimulatedFileSystem old = copy(cluster, 2);
        deleteAndSettle(cluster);
        restore(cluster, Map.of(2, old));
    }

    @Test
    void nothingComesBackAfterTheOthersHaveRestartedAndAnOnlyReplicaKeepsItsKeys() {
        try (FormedCluster cluster = form(3, 3)) {
            restoreOne(cluster);

            assertRight(cluster);
            assertThat(cluster.askAll(0, "EXISTS single:%s")).containsOnly("1");
        }
    }

    @Test
    void aCopyThatIsBelievedIsFound() {
        try (FormedCluster cluster = form(3, 3, Flaw.OLD_COPY_BELIEVED)) {
            restoreOne(cluster);
            cluster.runFor(5);

            assertThat(cluster.askAll(0, "EXISTS deleted:{%s}")).contains("1");
        }
    }

    @Test
    void ofCopiesOfAllNodesTheNewestCounts() {
        try (FormedCluster cluster = form(3, 3)) {
            fill(cluster);
            SimulatedFileSystem oldest = copy(cluster, 0);
            cluster.runFor(SETTLING_SECONDS);
            SimulatedFileSystem older = copy(cluster, 1);
            deleteAndSettle(cluster);
            restore(cluster, Map.of(0, oldest, 1, older, 2, copy(cluster, 2)));

            assertRight(cluster);
        }
    }

    @Test
    void keysStayWhoseReplicasAreAllOutdated() {
        try (FormedCluster cluster = form(3, 2)) {
            fill(cluster);
            Map<Integer, SimulatedFileSystem> copies = Map.of(0, copy(cluster, 0), 1, copy(cluster, 1));
            deleteAndSettle(cluster);
            restore(cluster, copies);
            cluster.runFor(5);

            assertThat(cluster.askAll(0, "EXISTS live:{%s}")).containsOnly("1");
        }
    }

    @Test
    void oldHintsAreNotDelivered() {
        try (FormedCluster cluster = form(3, 3)) {
            cluster.crash(1);
            cluster.runFor(3);
            fill(cluster);
            SimulatedFileSystem withHints = copy(cluster, 2);
            cluster.restart(1);
            cluster.runFor(3);
            deleteAndSettle(cluster);
            restore(cluster, Map.of(2, withHints));

            assertRight(cluster);
        }
    }

    @Test
    void aSnapshotInTheMiddleOfWritesFinishesNoneOfThemAgain() {
        try (FormedCluster cluster = form(3, 3)) {
            List<SimulatedFileSystem> snapshots = new ArrayList<>();
            for (int millis = 1; millis <= 8; millis *= 2) {
                cluster.world.afterMillis(millis, () -> snapshots.add(copy(cluster, 0)));
            }
            fill(cluster);
            deleteAndSettle(cluster);
            for (SimulatedFileSystem snapshot : snapshots.reversed()) {
                restore(cluster, Map.of(0, snapshot));
                cluster.runFor(3);

                assertThat(cluster.askAll(0, "EXISTS deleted:{%s}")).containsOnly("0");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aCopyFromBeforeTheClusterGrewBringsNothingBack(int nodesBefore) {
        try (FormedCluster cluster = form(nodesBefore, 3)) {
            fill(cluster);
            SimulatedFileSystem old = copy(cluster, 0);
            cluster.add();
            cluster.add();
            cluster.runFor(15);
            deleteAndSettle(cluster);
            restore(cluster, Map.of(0, old));
            // The copy of a single node knows of no cluster until another member connects.
            cluster.runFor(nodesBefore == 1 ? 1 : 0);

            assertRight(cluster);
        }
    }
}
