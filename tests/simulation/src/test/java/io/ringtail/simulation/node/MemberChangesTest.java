package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.Fault;
import io.ringtail.simulation.Fault.Kind;
import io.ringtail.simulation.SeedRange;
import io.ringtail.simulation.Simulation;
import io.ringtail.simulation.SimulationOptions;
import io.ringtail.simulation.SimulationResult;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Members that join, leave and are given other weights while clients work and machines fail, in the simulated world.
 */
class MemberChangesTest {
    private static final int SEEDS = 30;

    private static final Set<Kind> CHANGES = Set.of(Kind.JOIN, Kind.LEAVE, Kind.RESHARE);
    private static final Set<Kind> CHANGES_AND_CRASHES = Set.of(
            Kind.JOIN, Kind.LEAVE, Kind.RESHARE, Kind.CRASH, Kind.POWER_LOSS, Kind.PARTITION, Kind.FLAPPING, Kind.CLOCK_JUMP);

    @Test
    void changesAloneBreakNoPromiseAndAreSeenByNobody() {
        AtomicInteger changes = new AtomicInteger();
        SeedRange.assertThirdIsGood(SEEDS, seed -> run(seed, CHANGES),
                each -> changes.addAndGet((int) each.faults().stream().map(Fault::kind).filter(Kind::changesMembers).count()));
        assertThat(changes.get()).isGreaterThan(SEEDS / 3);
    }

    @Test
    void changesAmidCrashesBreakNoPromise() {
        SeedRange.assertThirdIsGood(SEEDS, seed -> run(seed, CHANGES_AND_CRASHES));
    }

    @Test
    void aPartitionHandedOverWithoutJointQuorumsIsFound() {
        isFound("HealedClusterServes", 45, Flaw.HANDOVER_WITHOUT_JOINT_QUORUMS);
        isFound("NothingStale", 32, Flaw.HANDOVER_WITHOUT_JOINT_QUORUMS, Flaw.NO_LEADERS);
    }

    @Test
    void aReplicaThatIsDoneTooEarlyIsFound() {
        isFound("NothingAcknowledgedIsLost", 36, Flaw.TRANSFER_CUT_SHORT);
    }

    private static SimulationResult run(long seed, Set<Kind> faults) {
        return new Simulation(seed, SimulationOptions.DEFAULT.withFaults(faults), new RunningNodeFactory()).run();
    }

    private static void isFound(String checker, long knownSeed, Flaw... flaws) {
        SimulationOptions options = SimulationOptions.DEFAULT.withFaults(CHANGES).withFlaws(Set.of(flaws));
        assertThat(SeedRange.finding(checker, knownSeed, options).violations()).isNotEmpty();
    }
}
