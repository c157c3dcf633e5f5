package io.ringtail.simulation.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.Fault.Kind;
import io.ringtail.simulation.SeedRange;
import io.ringtail.simulation.Simulation;
import io.ringtail.simulation.SimulationOptions;
import io.ringtail.simulation.SimulationResult;
import io.ringtail.simulation.check.Violation;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The checkers find the flaws that are planted in the production node. */
class PlantedFlawsTest {
    @Test
    void aQuorumCountedOneShortIsFound() {
        isFound("NothingStale", Flaw.QUORUM_ONE_SHORT, 3, Set.of(Kind.values()));
    }

    @Test
    void readRepairLeftOutIsFound() {
        // Seen several times as often as where all kinds of faults take turns.
        isFound("Convergence", Flaw.NO_READ_REPAIR, 9, Set.of(Kind.PARTITION, Kind.FLAPPING, Kind.CRASH));
    }

    @Test
    void aReadThatNobodyHasConfirmedIsFound() {
        isFound("NothingStale", Flaw.READ_UNCONFIRMED, 9023, Set.of(Kind.values()));
    }

    @Test
    void aHintDeletedBeforeItsAcknowledgementIsFound() {
        isFound("Convergence", Flaw.HINT_DELETED_EARLY, 5, Set.of(Kind.FLAPPING, Kind.PARTITION));
    }

    @Test
    void anEpochChangedWithoutAMajorityIsFound() {
        // It shows while a cluster forms: many short runs of more nodes.
        isFound(
                "RingAgreement",
                112,
                new SimulationOptions(
                        6, 1, 1, 20, Set.of(Kind.FLAPPING, Kind.PAUSE), Set.of(Flaw.EPOCH_WITHOUT_MAJORITY), Set.of()));
    }

    @Test
    void versionsByTheWallClockAreFound() {
        isFound("NothingAcknowledgedIsLost", Flaw.WALL_CLOCK_VERSIONS, 9028, Set.of(Kind.values()));
    }

    @Test
    void mergingByArrivalIsFound() {
        isFound("NothingStale", Flaw.MERGE_BY_ARRIVAL, 9026, Set.of(Kind.values()));
    }

    @Test
    void aLeafThatIsNotMarkedIsFound() {
        // Nobody dies, who would hash all anew when it comes back.
        isFound(
                "ConvergenceWithoutReads",
                Flaw.LEAF_NOT_MARKED,
                24,
                Set.of(Kind.PARTITION, Kind.CUT_ONE_WAY, Kind.DISK_FULL));
    }

    @Test
    void aLocalQuorumThatCountsRemoteReplicasIsFound() {
        // With five nodes one data center has three replicas, and keeps them.
        SimulationOptions options = SimulationOptions.DEFAULT
                .withNodes(5)
                .withFaults(Set.of(Kind.PARTITION, Kind.CUT_ONE_WAY, Kind.PAUSE))
                .withFlaws(Set.of(Flaw.LOCAL_COUNTS_REMOTE));
        // The known number is an n of withLastingDatacenters, and not the seed that the run prints.
        assertThat(SeedRange.finding(
                                "NothingStale",
                                65,
                                seed -> new Simulation(withLastingDatacenters(seed), options, new RunningNodeFactory())
                                        .run())
                        .violations())
                .isNotEmpty();
    }

    /** The n-th seed whose run has two data centers, each of which keeps as many members as it has replicas. */
    private static long withLastingDatacenters(long n) {
        return LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> ((seed & 7) == 3 || (seed & 7) == 6) && (seed & 16) != 0)
                .skip(n - 1)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aContextThatIsIgnoredIsFound() {
        isFound("SiblingsAreKept", Flaw.CONTEXT_IGNORED, 1, Set.of(Kind.values()));
    }

    @Test
    void moreSiblingsThanWritesThatHadNotSeenEachOtherAreFound() {
        SimulationResult bad = SeedRange.finding(
                "SiblingsAreKept",
                9020,
                SimulationOptions.DEFAULT.withFaults(Set.of()).withFlaws(Set.of(Flaw.CONTEXT_FORGOTTEN)));
        assertThat(bad.violations()).extracting(Violation::checker).contains("SiblingsAreKept");
        assertThat(bad.report()).contains("a write stands beside what its writer had seen");
    }

    @Test
    void aSiblingThatIsSentAloneIsFound() {
        isFound("SiblingsAreKept", Flaw.SIBLING_SENT_ALONE, 1, Set.of(Kind.values()));
    }

    /** These flaws are in the way past the leaders, which few writes take otherwise. */
    private static void isFound(String checker, Flaw flaw, long knownSeed, Set<Kind> faults) {
        isFound(
                checker,
                knownSeed,
                SimulationOptions.DEFAULT.withFaults(faults).withFlaws(Set.of(flaw, Flaw.NO_LEADERS)));
    }

    private static void isFound(String checker, long knownSeed, SimulationOptions options) {
        assertThat(SeedRange.finding(checker, knownSeed, options).violations()).isNotEmpty();
    }
}
