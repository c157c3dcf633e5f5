package io.ringtail.cluster.settle;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.settle.InferredHorizon.Reports;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a cluster with older members may forget. The reports are: epoch, incarnations, closed by any, whole by all. */
final class InferredHorizonTest {
    private final InferredHorizon horizon = new InferredHorizon();

    @Test
    void allKnowAHorizonOnceTheyAreWholeThroughWhatNobodyHadClosedThen() {
        assertThat(horizon.advance(new Reports(1, 5, 120, 100))).isZero();
        assertThat(horizon.advance(new Reports(1, 5, 130, 120))).isZero();
        assertThat(horizon.advance(new Reports(1, 5, 140, 121))).isEqualTo(100);
        assertThat(horizon.advance(new Reports(1, 5, 150, 141))).isEqualTo(121);
    }

    @ParameterizedTest
    @CsvSource({"1, 6", "2, 5"})
    void aRestartOrAnotherEpochMayHaveHiddenItFromAMember(long epoch, long incarnations) {
        assertThat(horizon.advance(new Reports(1, 5, 120, 100))).isZero();
        assertThat(horizon.advance(new Reports(epoch, incarnations, 140, 130))).isZero();
        assertThat(horizon.advance(new Reports(epoch, incarnations, 160, 150))).isEqualTo(130);
    }
}
