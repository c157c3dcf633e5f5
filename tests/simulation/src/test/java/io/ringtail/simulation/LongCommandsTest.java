package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long scripts, spills and orphans under faults: {@code ./ringtail simulate --strict --workload LONG_COMMANDS}. */
class LongCommandsTest {
    private static final SimulationOptions OPTIONS =
            SimulationOptions.DEFAULT.withWorkloads(Set.of(StrictWorkload.Kind.LONG_COMMANDS));

    /** These runs are longer than the brief ones of {@link StrictRunsTest}: tables are compacted beside the scripts. */
    @ParameterizedTest
    @CsvSource({"1, 20", "3, 10"})
    void longCommandsKeepEveryPromise(int nodes, int seeds) {
        SimulationResult bad = SeedRange.firstBad(
                1,
                seeds,
                seed -> Simulation.runStrict(seed, OPTIONS.withNodes(nodes), new RunningNodeFactory()),
                _ -> {});

        assertThat(bad).as(() -> bad == null ? "" : bad.report()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "STOPPED_CLOCK_UNKNOWN, 1, Linearizability, 9",
        "SPILL_NOT_SYNCED, 1, Linearizability, 379",
        "ORPHAN_UNCHECKED, 3, NoLiveInodeIsFreed, 8"
    })
    void aPlantedFlawIsFound(Flaw flaw, int nodes, String checker, long knownSeed) {
        SimulationOptions options = OPTIONS.withNodes(nodes).withFlaws(Set.of(flaw));

        SeedRange.assertFindsInStrictRun(checker, knownSeed, options);
    }
}
