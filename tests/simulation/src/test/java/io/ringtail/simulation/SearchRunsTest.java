package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short part of {@code ./ringtail simulate --strict --workload SEARCH}. */
class SearchRunsTest {
    private static final SimulationOptions SEARCH =
            SimulationOptions.DEFAULT.withWorkloads(Set.of(StrictWorkload.Kind.SEARCH));

    private static SimulationResult run(long seed, SimulationOptions options) {
        return Simulation.runStrict(seed, options, new RunningNodeFactory());
    }

    /** The seeds with which the flaws are found are among these, so they fail by their flaws alone. */
    @ParameterizedTest
    @CsvSource({"1, 77, 84", "3, 1, 4", "3, 521, 521", "5, 1, 1"})
    void searchesAreFreshAndIndexesEqualTheirStores(int nodes, long firstSeed, long lastSeed) {
        SimulationOptions options = SEARCH.withNodes(nodes);

        SimulationResult bad = SeedRange.firstBad(firstSeed, lastSeed, seed -> run(seed, options), _ -> {});

        assertThat(bad).as(() -> bad == null ? "" : bad.report()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "SEARCH_WITHOUT_CATCHING_UP, 3, SearchesAreFresh, 3",
        "POSITION_WITHOUT_REPAIR, 3, SearchesAreFresh, 4",
        "INDEX_AHEAD_OF_LOG, 1, IndexEqualsStore, 10"
    })
    void aFlawOfSearchIsFound(Flaw flaw, int nodes, String checker, long knownSeed) {
        SeedRange.assertFindsInStrictRun(
                checker, knownSeed, SEARCH.withNodes(nodes).withFlaws(Set.of(flaw)));
    }

    @Test
    void someSeedsChooseSearchByThemselves() {
        assertThat(run(1_017, SimulationOptions.DEFAULT.withNodes(1)).traceHash())
                .isEqualTo(run(1_017, SEARCH.withNodes(1)).traceHash());
    }
}
