package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short part of {@code ./ringtail simulate --strict --workload FEED}. */
class FeedRunsTest {

    private static final SimulationOptions FEED =
            SimulationOptions.DEFAULT.withWorkloads(Set.of(StrictWorkload.Kind.FEED));

    /** The seed with which the flaw is found is among these, so it fails by its flaw alone. */
    @ParameterizedTest
    @CsvSource({"1, 1, 3", "3, 11, 12"})
    void aFeedFollowsItsKeys(int nodes, long firstSeed, long lastSeed) {
        SimulationOptions options = FEED.withNodes(nodes);

        SimulationResult bad = SeedRange.firstBad(
                firstSeed, lastSeed, seed -> Simulation.runStrict(seed, options, new RunningNodeFactory()), _ -> {});

        assertThat(bad).as(() -> bad == null ? "" : bad.report()).isNull();
    }

    @Test
    void aStartThatListsNoChangesIsFound() {
        SeedRange.assertFindsInStrictRun(
                "LastEntryIsState", 1, FEED.withNodes(1).withFlaws(Set.of(Flaw.START_WITHOUT_LISTING)));
    }
}
