package io.ringtail.cluster.election;

import static io.ringtail.cluster.election.SoleOffer.CALM_PERCENT;
import static io.ringtail.cluster.election.SoleOffer.IDLE_SECONDS;
import static io.ringtail.cluster.election.SoleOffer.REST_SECONDS;
import static io.ringtail.cluster.election.SoleOffer.STEADY_SECONDS;
import static io.ringtail.cluster.election.SoleOffer.STRAINED_PERCENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.election.SoleOffer.Writers;
import org.junit.jupiter.api.Test;

class SoleOfferTest {
    private static final int NEVER = -1;

    private final SoleOffer offer = new SoleOffer();

    /** How many such seconds it takes until the offer is made or withdrawn. */
    private long secondsUntilChange(Writers writers, int busyPercent) {
        boolean before = offer.isMade();
        for (int second = 1; second < 10_000; second++) {
            offer.secondPassed(writers, busyPercent);
            if (offer.isMade() != before) {
                return second;
            }
        }
        return NEVER;
    }

    @Test
    void onlyACalmNodeWithPlainClientsOffers() {
        assertThat(secondsUntilChange(Writers.FEW, 0)).isEqualTo(NEVER);
        assertThat(secondsUntilChange(Writers.ROUTED, 0)).isEqualTo(NEVER);
        assertThat(secondsUntilChange(Writers.PLAIN, CALM_PERCENT)).isEqualTo(NEVER);
        assertThat(secondsUntilChange(Writers.PLAIN, CALM_PERCENT - 1)).isEqualTo(STEADY_SECONDS);
        assertThat(secondsUntilChange(Writers.PLAIN, STRAINED_PERCENT - 1)).isEqualTo(NEVER);
    }

    @Test
    void aBriefStrainOrPauseWithdrawsNothing() {
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isEqualTo(STEADY_SECONDS);
        for (int second = 0; second < 100 * IDLE_SECONDS; second++) {
            offer.secondPassed(
                    second % IDLE_SECONDS == 0 ? Writers.PLAIN : Writers.FEW, second % STEADY_SECONDS == 0 ? 0 : 100);
            assertThat(offer.isMade()).isTrue();
        }
    }

    @Test
    void anIdleNodeWithdrawsAndOffersAgainWithoutARest() {
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isEqualTo(STEADY_SECONDS);
        assertThat(secondsUntilChange(Writers.FEW, 0)).isEqualTo(IDLE_SECONDS);
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isEqualTo(STEADY_SECONDS);
    }

    @Test
    void eachOfferThatFailsDoublesTheRestUpToAnHour() {
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isEqualTo(STEADY_SECONDS);
        for (int failed = 0; failed < 10; failed++) {
            assertThat(secondsUntilChange(failed % 2 == 0 ? Writers.PLAIN : Writers.ROUTED, failed % 2 == 0 ? 100 : 0))
                    .isEqualTo(STEADY_SECONDS);
            assertThat(secondsUntilChange(Writers.PLAIN, 0))
                    .isEqualTo(Math.min(3600, REST_SECONDS << failed) + STEADY_SECONDS);
        }
    }

    @Test
    void anOfferThatLastsEarnsTheShortRestBack() {
        for (int failed = 0; failed < 5; failed++) {
            assertThat(secondsUntilChange(Writers.PLAIN, 0)).isPositive();
            assertThat(secondsUntilChange(Writers.PLAIN, 100)).isEqualTo(STEADY_SECONDS);
        }
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isGreaterThan(10 * REST_SECONDS);
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isEqualTo(NEVER);
        assertThat(secondsUntilChange(Writers.PLAIN, 100)).isEqualTo(STEADY_SECONDS);
        assertThat(secondsUntilChange(Writers.PLAIN, 0)).isEqualTo(REST_SECONDS + STEADY_SECONDS);
    }
}
