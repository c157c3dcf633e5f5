package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A replica that may have forgotten writes counts toward no majority until it has caught up. */
class AmnesiaTest {
    private static final int A = 0;
    private static final int B = 1;
    private static final int C = 2;

    /** Only A and B get a write. Then B starts on an older copy of its data, while A is down. */
    private static void forgetAtB(Stage stage, long downMillis) {
        assertThat(stage.insist(A, "SET k 1")).isEqualTo("OK");
        stage.pass(100);
        SimulatedFileSystem old = stage.copyDisk(B);
        stage.crash(C, 3000);
        stage.pass(1000);
        assertThat(stage.insist(A, "SET k 2;SET more 1")).isEqualTo("OK");
        stage.crash(A, downMillis);
        stage.startOn(B, old);
        stage.pass(5000);
    }

    @Test
    void keysAreRefusedUntilTheReplicaThatRemembersIsBack() {
        try (Stage stage = new Stage(Set.of())) {
            forgetAtB(stage, 60_000);
            for (int node : List.of(B, C)) {
                assertThat(stage.ask(node, "GET k")).startsWith("NOREPLICAS").contains("may have forgotten writes");
                assertThat(stage.walk(node)).isNull();
                assertThat(stage.ask(node, "INCR k")).startsWith("NOREPLICAS");
                assertThat(stage.ask(node, "RT.CONSISTENCY READ ONE;GET k")).isEqualTo("1");
            }
            stage.crash(B, 10);
            stage.pass(3000);
            assertThat(stage.ask(C, "GET k")).as("after a restart").startsWith("NOREPLICAS");
            stage.pass(60_000);
            stage.crash(A, 60_000);
            assertThat(stage.insist(C, "GET more")).isEqualTo("1");
            stage.pass(1000);
            assertThat(stage.insist(C, "INCR k")).isEqualTo("3");
        }
    }

    @Test
    void withoutTheRuleTheWriteIsLost() {
        try (Stage stage = new Stage(Set.of(Flaw.AMNESIA_IGNORED))) {
            forgetAtB(stage, 60_000);
            assertThat(stage.insist(C, "INCR k")).isEqualTo("2");
        }
    }

    @Test
    void removingTheLostReplicaEndsTheWait() {
        try (Stage stage = new Stage(Set.of())) {
            forgetAtB(stage, 600_000);
            stage.node(C).sendAway(stage.memberId(A));
            stage.pass(30_000);
            assertThat(stage.node(C).knows(stage.memberId(A))).isFalse();
            assertThat(stage.insist(B, "INCR k")).isEqualTo("2");
        }
    }

    @Test
    void allReplicasTogetherServeBeforeTheyHaveCaughtUp() {
        try (Stage stage = new Stage(Set.of())) {
            assertThat(stage.insist(A, "SET k 1")).isEqualTo("OK");
            stage.holdUpComparisons(true);
            List.of(A, B, C).forEach(node -> stage.startOn(node, stage.copyDisk(node)));
            stage.pass(3000);
            assertThat(stage.insist(B, "INCR k")).isEqualTo("2");
            assertThat(stage.walk(C)).containsExactly("k");
            assertThat(stage.node(C).store().mayHaveForgotten()).isTrue();
            stage.holdUpComparisons(false);
            stage.pass(15_000);
            assertThat(List.of(A, B, C))
                    .noneMatch(node -> stage.node(node).store().mayHaveForgotten());
        }
    }

    /** The entry is then in the log of A alone, and C has one of its two keys from a read. */
    private static String afterForgottenEntry(Set<Flaw> flaws) {
        try (Stage stage = new Stage(flaws)) {
            List<String> keys = stage.keysLedBy(A);
            SimulatedFileSystem old = stage.copyDisk(B);
            stage.holdUpElections(true);
            stage.cut(A, C, true);
            stage.cut(B, A, true);
            var _ = stage.send(A, "MSET " + keys.get(0) + " 1 " + keys.get(1) + " 1");
            stage.pass(30);
            stage.breakLinks(A, C);
            // A traced read asks a quorum.
            assertThat(stage.ask(B, "RT.TRACE GET " + keys.get(0))).contains("repair");
            stage.breakLinks(A, B);
            stage.startOn(B, old);
            stage.heal();
            stage.pass(5000);
            stage.crash(A, 10_000);
            stage.holdUpElections(false);
            stage.pass(20_000);
            return stage.insist(C, "GET " + keys.get(0)) + " " + stage.insist(C, "GET " + keys.get(1));
        }
    }

    @Test
    void anElectionSettlesForgottenEntriesBeforeTheComparison() {
        assertThat(afterForgottenEntry(Set.of())).isEqualTo("1 1");
        assertThat(afterForgottenEntry(Set.of(Flaw.CAUGHT_UP_UNELECTED))).isEqualTo("1 nil");
    }

    @Test
    void aNodeThatMayHaveForgottenHandsNothingOver() {
        try (Stage stage = new Stage(Set.of(), 4)) {
            assertThat(stage.insist(A, "SET k 1")).isEqualTo("OK");
            stage.holdUpComparisons(true);
            stage.startOn(B, stage.copyDisk(B));
            stage.pass(2000);
            stage.node(C).sendAway(stage.memberId(B));
            stage.pass(200_000);
            assertThat(stage.node(C).knows(stage.memberId(B))).isTrue();
            stage.holdUpComparisons(false);
            stage.pass(60_000);
            assertThat(stage.node(C).knows(stage.memberId(B))).isFalse();
        }
    }

    @Test
    void powerCutsInRandomRunsFindAReplicaThatCountsAtOnce() {
        SimulationOptions options = SimulationOptions.DEFAULT
                .withNodes(3)
                .withClients(8)
                .withFaults(Set.of(Fault.Kind.POWER_LOSS, Fault.Kind.CRASH, Fault.Kind.CUT_ONE_WAY))
                .withWorkloads(Set.of(StrictWorkload.Kind.FAMILIES));
        SimulationOptions flawed = options.withFlaws(Set.of(Flaw.AMNESIA_IGNORED));

        SimulationResult bad = SeedRange.finding("Linearizability", 53, seed -> runWithForgetting(seed, flawed));

        SimulationResult good = runWithForgetting(bad.seed(), options);
        assertThat(good.isGood()).as(good::report).isTrue();
    }

    private static SimulationResult runWithForgetting(long seed, SimulationOptions options) {
        return Simulation.runStrict(seed, options, new RunningNodeFactory(), AmnesiaTest::drawForgetting);
    }

    /** One replica misses some writes, the second forgets them, and the third is down when those two return. */
    private static List<Fault> drawForgetting(
            RandomGenerator random, int nodes, long fromNanos, long untilNanos, Set<Fault.Kind> allowed) {
        int missing = random.nextInt(nodes);
        int forgetting = (missing + 1) % nodes;
        int knowing = (missing + 2) % nodes;
        long nanos = untilNanos - fromNanos;
        long cutNanos = fromNanos + random.nextLong(nanos / 8, nanos / 2);
        return Stream.of(
                        new Fault(fromNanos, Fault.Kind.CRASH, missing, missing, cutNanos - fromNanos, 0),
                        new Fault(cutNanos, Fault.Kind.POWER_LOSS, forgetting, forgetting, nanos / 100, 0),
                        new Fault(cutNanos, Fault.Kind.CRASH, knowing, knowing, untilNanos - cutNanos, 0))
                .filter(fault -> allowed.contains(fault.kind()))
                .toList();
    }

    /** With two replicas no entry of all shards is committed without the one that has amnesia. */
    @Test
    void aNodeWithAmnesiaAcceptsAnEntryThatAlsoHasOtherShards() {
        try (Stage stage = Stage.withReplicas(2, 5)) {
            assertThat(stage.insist(A, "SET k 1")).isEqualTo("OK");
            stage.holdUpComparisons(true);
            stage.startOn(B, stage.copyDisk(B));
            stage.pass(10_000);

            assertThat(stage.insist(A, "FLUSHDB")).isEqualTo("OK");
            assertThat(stage.node(B).store().mayHaveForgotten()).isTrue();
        }
    }
}
