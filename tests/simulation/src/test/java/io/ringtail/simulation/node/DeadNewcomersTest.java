package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.membership.ChangeOutcome;
import io.ringtail.cluster.node.ClusterNode;
import io.ringtail.cluster.topology.ConsistencyLevel;
import io.ringtail.cluster.topology.Keyspace;
import io.ringtail.cluster.topology.Placement;
import io.ringtail.cluster.topology.Topology;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.simulation.Mending;
import io.ringtail.simulation.Program;
import io.ringtail.simulation.SimulatedNode;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most of the original nodes serve and change the members, whatever becomes of the nodes that come and go. */
class DeadNewcomersTest {
    private static final long SEED = Long.getLong("ringtail.seed", 1);
    private static final int KEYS = 40;
    private static final long STEP_NANOS = 1_000_000;
    private static final int STEPS_MAX = 60_000;

    private FormedCluster cluster;

    private void form(int count, Program program) {
        Keyspace everywhere = new Keyspace("", count, ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false);
        cluster =
                new FormedCluster(SEED, count, KEYS, Mending.HINTS_AND_REPAIR, Set.of(), List.of(everywhere), program);
        cluster.writeAll(ConsistencyLevel.ALL);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private ClusterNode first() {
        return ((RunningNode) cluster.nodes.getFirst()).node();
    }

    private Topology topology() {
        return first().ring().topology();
    }

    private long id(int index) {
        return cluster.nodes.get(index).memberId();
    }

    private void runUntil(String what, BooleanSupplier isSo) {
        for (int i = 0; i < STEPS_MAX && !isSo.getAsBoolean(); i++) {
            cluster.world.runUntil(cluster.world.nowNanos() + STEP_NANOS);
        }
        assertThat(isSo.getAsBoolean())
                .as(
                        "seed %d: %s, in %s with %s",
                        SEED, what, topology(), topology().transition())
                .isTrue();
    }

    private void startEmpty(int index) {
        cluster.world.machines().get(index).replaceDisk(new SimulatedFileSystem());
        cluster.restart(index);
    }

    private void assertServes() {
        cluster.runFor(6);
        assertThat(cluster.readAll(0, ConsistencyLevel.QUORUM))
                .as("seed %d", SEED)
                .containsOnly("a value");
        cluster.writeAll(ConsistencyLevel.QUORUM);
    }

    private void assertBecomesWhole(int count) {
        List<SimulatedNode> nodes = cluster.nodes.subList(0, count);
        runUntil(
                "whole",
                () -> topology().members().size() == count
                        && nodes.stream().allMatch(node -> node.isReady() && node.isSettled()));
        assertThat(nodes).allSatisfy(node -> assertThat(node.contents()).hasSize(KEYS));
        assertServes();
    }

    /** The moments of a replacement, in their order. */
    private List<Predicate<Long>> moments() {
        return List.of(
                id -> first().membership().waitingNodes().stream().anyMatch(node -> node.id() == id),
                id -> topology().indexOf(id) >= 0,
                id -> topology().transition().isReceiving(id),
                id -> Placement.ownsAny(topology(), id)
                        && !topology().transition().isMoving());
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 13})
    void aDiskIsLostAtEachMomentOfItsReplacement(int protocolVersion) {
        form(3, new Program(protocolVersion, SyncPolicy.ALWAYS, false));
        cluster.crash(2);
        for (Predicate<Long> moment : moments()) {
            for (boolean isBackAtOnce : new boolean[] {true, false}) {
                startEmpty(2);
                runUntil("the next moment", () -> moment.test(id(2)));
                cluster.crash(2);
                if (!isBackAtOnce) {
                    assertServes();
                }
            }
        }
        startEmpty(2);
        assertBecomesWhole(3);
    }

    @Test
    void twoOfFiveLoseTheirDisksTwice() {
        form(5, Program.DURABLE);
        List.of(3, 4).forEach(cluster::crash);
        List.of(3, 4).forEach(this::startEmpty);
        runUntil(
                "both receive",
                () -> IntStream.of(3, 4).allMatch(i -> topology().transition().isReceiving(id(i))));
        List.of(3, 4).forEach(cluster::crash);
        assertServes();
        List.of(3, 4).forEach(this::startEmpty);
        assertBecomesWhole(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void joinersDieWhileOneOfThreeIsDown(int count) {
        form(3, Program.DURABLE);
        int[] joiners = IntStream.range(3, 3 + count).toArray();
        IntStream.of(joiners).forEach(_ -> cluster.add());
        runUntil(
                "all receive",
                () -> IntStream.of(joiners)
                        .allMatch(i -> topology().transition().isReceiving(id(i))));
        cluster.crash(2);
        IntStream.of(joiners).forEach(cluster::crash);
        assertServes();
        IntStream.of(joiners).forEach(i -> cluster.nodes.getFirst().sendAway(id(i)));
        startEmpty(2);
        assertBecomesWhole(3);
    }

    @Test
    void aLeaverDiesWhileOneOfTheOtherThreeIsDown() {
        form(4, Program.DURABLE);
        cluster.nodes.getFirst().sendAway(id(3));
        runUntil("it hands over", () -> topology().transition().isMoving());
        List.of(2, 3).forEach(cluster::crash);
        startEmpty(2);
        assertBecomesWhole(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSurvivorBecomesAClusterAndTakesInTheEmptyNodesThatWait(boolean hasAmnesia) {
        SyncPolicy syncPolicy = hasAmnesia ? SyncPolicy.EVERYSEC : SyncPolicy.ALWAYS;
        form(3, new Program(Program.DURABLE.protocolVersion(), syncPolicy, false));
        cluster.runFor(3);
        Topology old = topology();
        List.of(1, 2).forEach(cluster::crash);
        List.of(1, 2).forEach(this::startEmpty);
        cluster.runFor(10);
        assertThat(first().membership().waitingNodes()).hasSize(2);
        if (hasAmnesia) {
            cluster.comeBack(0, cluster.world.machines().getFirst().disk().copy());
            cluster.runFor(3);
        }

        assertThat(first().membership().secede()).isInstanceOf(ChangeOutcome.Decided.class);
        assertThat(topology().clusterId()).isNotEqualTo(old.clusterId());
        assertThat(topology().keyspaces()).isEqualTo(old.keyspaces());
        assertBecomesWhole(3);
    }
}
