package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.old.OldRuns;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short part of {@code ./ringtail simulate --old}. */
final class OldRunsTest {
    private static final int SEEDS = 40;

    /** So few seeds may choose no large cluster. */
    private static SimulationOptions optionsOf(long seed) {
        return SimulationOptions.DEFAULT.withNodes(seed == 0 ? 10 : 0);
    }

    @Test
    void oldClustersMatchTheModelAndReachEveryMilestone() {
        OldRuns runs = new OldRuns();

        SimulationResult bad = SeedRange.firstBad(0, SEEDS, seed -> runs.run(seed, optionsOf(seed)), _ -> {});

        assertThat(bad).as(() -> bad == null ? "" : bad.report()).isNull();
        assertThat(runs.neverReached()).isEmpty();
    }

    @Test
    void aTransactionEndsAlthoughItsTreesAreDroppedBetweenTheStepsOfTheirReplays() {
        SimulationResult result = new OldRuns().run(4249, SimulationOptions.DEFAULT.withNodes(4));

        assertThat(result.isGood()).as(result::report).isTrue();
    }

    @Test
    void aClusterComesToRestAfterAnEditHasFailedDuringABackup() {
        SimulationResult result = new OldRuns().run(2191, SimulationOptions.DEFAULT.withNodes(4));

        assertThat(result.isGood()).as(result::report).isTrue();
    }

    @Test
    void aSeedIsAHistory() {
        assertThat(new OldRuns().run(2, SimulationOptions.DEFAULT).traceHash())
                .isEqualTo(new OldRuns().run(2, SimulationOptions.DEFAULT).traceHash());
    }

    @ParameterizedTest
    @CsvSource({
        "LIFE_WITHOUT_FLOOR, KeysMatchModel, 23",
        "STAMP_OUTLIVES_PARTITION, KeysMatchModel, 23",
        "TREE_OUTLIVES_PARTITION, KeysMatchModel, 29",
        "RESTORE_CUTS_BY_RECORD, RestoresAreWhole, 31",
        "OLD_COPY_BELIEVED, KeysMatchModel, 62",
        "SURVIVORS_COUNT_MAJORITY, KeysMatchModel, 2",
        "SURVIVORS_NOT_EQUALIZED, KeysMatchModel, 11",
        "LOST_MEMBER_DELIVERS_HINTS, KeysMatchModel, 12",
        "LOST_MEMBER_SERVES, LostMembersAreFenced, 4",
        "LOSS_WITHOUT_EPOCH_GAP, LostMembersAreFenced, 9"
    })
    void aFlawThatOnlyAgeShowsIsFoundInTheData(Flaw flaw, String checker, long knownSeed) {
        SimulationOptions options = SimulationOptions.DEFAULT.withFlaws(Set.of(flaw));

        SimulationResult bad = SeedRange.finding(checker, knownSeed, seed -> new OldRuns().run(seed, options));

        assertThat(bad.violations().getFirst().checker()).as(bad::report).isEqualTo(checker);
    }
}
