package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.StrictWorkload.Kind;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A short part of {@code ./ringtail simulate --strict}. */
class StrictRunsTest {
    private static final SimulationOptions BRIEF =
            SimulationOptions.DEFAULT.withNodes(3).withFaultSeconds(2);

    private static SimulationResult run(long seed, SimulationOptions options) {
        return Simulation.runStrict(seed, options, new RunningNodeFactory());
    }

    private static void assertGood(int seeds, SimulationOptions options) {
        SeedRange.assertThirdIsGood(seeds, seed -> run(seed, options));
    }

    @Test
    void randomRunsAreLinearizable() {
        assertGood(20, SimulationOptions.DEFAULT);
    }

    /** As {@code --nodes 3 --fault-seconds 2}. */
    @Test
    void briefRunsAreLinearizable() {
        assertGood(450, BRIEF);
    }

    /** As {@code --nodes 1 --fault-seconds 2}. */
    @Test
    void aSingleNodeIsLinearizable() {
        assertGood(150, BRIEF.withNodes(1));
    }

    @ParameterizedTest
    @EnumSource
    void aSeedIsAHistory(Kind workload) {
        SimulationOptions options = BRIEF.withWorkloads(Set.of(workload));
        long seed = 1L + SeedRange.third();
        assertThat(run(seed, options).traceHash())
                .as("seed %d", seed)
                .isEqualTo(run(seed, options).traceHash());
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER_READS_ALONE, HOT_KEYS, SequenceOrder, 52",
        "LEADER_READS_ALONE, QUEUES, QueueOrder, 150",
        "REPLY_BEFORE_ENTRY, HOT_KEYS, SequenceOrder, 4",
        "REPLY_BEFORE_ENTRY, QUEUES, QueueOrder, 10",
        "FAILED_JOB_KEPT, HOT_KEYS, SequenceOrder, 9014",
        "FAILED_JOB_KEPT, QUEUES, QueueOrder, 9015"
    })
    void aFlawOfTheLeaderIsFoundOnBusyKeys(Flaw flaw, Kind workload, String checker, long knownSeed) {
        SimulationOptions options = BRIEF.withWorkloads(Set.of(workload)).withFlaws(Set.of(flaw));

        SeedRange.assertFindsInStrictRun(checker, knownSeed, options);
    }
}
