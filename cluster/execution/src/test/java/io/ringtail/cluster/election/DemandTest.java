package io.ringtail.cluster.election;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DemandTest {

    @Test
    void aLoadThatWaversAroundAPowerOfTwoKeepsItsLevel() {
        int level = Demand.nextLevel(0, 33_000);
        assertThat(level).isEqualTo(7);
        assertThat(Demand.nextLevel(level, 28_000)).isEqualTo(level);
        assertThat(Demand.nextLevel(level, 60_000)).isEqualTo(level);
    }

    @Test
    void theLevelFollowsALoadThatHasReallyChanged() {
        assertThat(Demand.nextLevel(7, 66_000)).isEqualTo(8);
        assertThat(Demand.nextLevel(7, 20_000)).isEqualTo(6);
        assertThat(Demand.nextLevel(7, 0)).isZero();
    }
}
