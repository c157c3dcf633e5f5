package io.ringtail.server.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.conversation.FurtherLooks.Step;
import org.junit.jupiter.api.Test;

final class FurtherLooksTest {
    private record Seen(int servedCount, boolean hasFewRequests, boolean expectsClients) implements FurtherLooks.Turn {}

    private final FurtherLooks furtherLooks = new FurtherLooks();

    @Test
    void aTurnLooksAgainWhileThatBringsClients() {
        assertThat(afterServing(10)).isEqualTo(Step.LOOK);
        assertThat(afterServing(17)).isEqualTo(Step.LOOK);
        assertThat(afterServing(17)).isEqualTo(Step.END_DRAINED);

        assertThat(afterServing(1)).as("the next turn").isEqualTo(Step.LOOK);
    }

    @Test
    void clientsThatKeepComingDoNotHoldATurnOpen() {
        for (int served = 1; served <= FurtherLooks.LOOKS_MAX; served++) {
            assertThat(afterServing(served)).isEqualTo(Step.LOOK);
        }

        assertThat(afterServing(100)).isEqualTo(Step.END);
    }

    @Test
    void aTurnWithNothingOrMuchForOtherNodesEndsAtOnce() {
        assertThat(furtherLooks.endIteration(new Seen(10, false, true))).isEqualTo(Step.END);
        assertThat(furtherLooks.endIteration(new Seen(0, true, false))).isEqualTo(Step.END);
    }

    @Test
    void clientsThatHaveJustBeenAnsweredAreLookedForOnce() {
        Seen nobody = new Seen(0, true, true);

        assertThat(furtherLooks.endIteration(nobody)).isEqualTo(Step.LOOK);
        assertThat(furtherLooks.endIteration(nobody)).isEqualTo(Step.END_DRAINED);

        assertThat(furtherLooks.endIteration(nobody)).isEqualTo(Step.LOOK);
        assertThat(afterServing(5)).isEqualTo(Step.LOOK);
    }

    private Step afterServing(int count) {
        return furtherLooks.endIteration(new Seen(count, true, false));
    }
}
