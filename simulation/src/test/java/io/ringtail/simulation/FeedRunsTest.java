package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short part of {@code ./ringtail simulate --strict --workload FEED}. */
class FeedRunsTest {

    private static final SimulationOptions FEED =
            SimulationOptions.DEFAULT.withWorkloads(Set.of(StrictWorkload.Kind.FEED));

    /** The seeds with which the flaws are found are among these, so they fail by their flaws alone. */
    @ParameterizedTest
    @CsvSource({"1, 1, 3", "3, 11, 12"})
    void aFeedFollowsItsKeys(int nodes, long firstSeed, long lastSeed) {
        SimulationOptions options = FEED.withNodes(nodes);

        SimulationResult bad = SeedRange.firstBad(
                firstSeed, lastSeed, seed -> Simulation.runStrict(seed, options, new RunningNodeFactory()), _ -> {});

        assertThat(bad).as(() -> bad == null ? "" : bad.report()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"START_WITHOUT_LISTING, 1, LastEntryIsState, 1", "FORMER_POSITION_UNCHECKED, 3, LastEntryIsState, 12"})
    void aFlawOfFeedsIsFound(Flaw flaw, int nodes, String checker, long knownSeed) {
        SeedRange.assertFindsInStrictRun(
                checker, knownSeed, FEED.withNodes(nodes).withFlaws(Set.of(flaw)));
    }
}
