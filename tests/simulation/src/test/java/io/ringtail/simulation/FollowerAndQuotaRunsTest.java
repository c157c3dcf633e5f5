package io.ringtail.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.simulation.node.RunningNodeFactory;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A short part of {@code ./ringtail simulate --strict --workload FOLLOWER}, and of {@code QUOTA}. */
class FollowerAndQuotaRunsTest {

    @ParameterizedTest
    @CsvSource({
        "FOLLOWER, 1, 2, CHANGE_DURING_PASS_FORGOTTEN, FollowerEqualsKeys",
        "QUOTA, 4, 1, QUOTA_OF_OWN_REPLICAS, QuotaHolds"
    })
    void aRunFailsOnlyWithItsFlaw(StrictWorkload.Kind kind, int nodes, long seed, Flaw flaw, String checker) {
        SimulationOptions options =
                SimulationOptions.DEFAULT.withWorkloads(Set.of(kind)).withNodes(nodes);
        SimulationResult bad = SeedRange.firstBad(
                seed, seed, each -> Simulation.runStrict(each, options, new RunningNodeFactory()), _ -> {});

        assertThat(bad).as(() -> bad == null ? "" : bad.report()).isNull();
        SeedRange.assertFindsInStrictRun(checker, seed, options.withFlaws(Set.of(flaw)));
    }
}
