package io.ringtail.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.loop.Chances;
import io.ringtail.server.peer.Lingering.Step;
import org.junit.jupiter.api.Test;

final class LingeringTest {
    private final Lingering lingering = new Lingering();

    @Test
    void messagesLeaveWhenALookBringsNoMore() {
        assertThat(lingering.endTurn(1, true)).isEqualTo(Step.LINGER);
        assertThat(lingering.endTurn(2, true)).isEqualTo(Step.KEEP);
        assertThat(lingering.looked()).isTrue();
        assertThat(lingering.endTurn(3, true)).isEqualTo(Step.LINGER);
        assertThat(lingering.looked()).isTrue();
        assertThat(lingering.endTurn(3, true)).isEqualTo(Step.SEND);
    }

    @Test
    void aSteadyStreamHoldsNoMessageBack() {
        lingerAndGain();
    }

    @Test
    void aTurnWithoutMessagesCausesNoOther() {
        assertThat(lingering.endTurn(0, true)).isEqualTo(Step.SEND);
    }

    @Test
    void aTurnThatMayNotLingerTakesEarlierMessagesAlong() {
        assertThat(lingering.endTurn(1, true)).isEqualTo(Step.LINGER);
        assertThat(lingering.endTurn(2, false)).isEqualTo(Step.SEND);
        assertThat(lingering.looked()).isFalse();
    }

    @Test
    void aLoneClientSeldomWaitsForALookUntilOthersCome() {
        for (int i = 0; i < Lingering.IN_VAIN_MAX; i++) {
            lingerInVain();
        }
        for (int i = 0; i < Chances.BETWEEN_TRIES; i++) {
            assertThat(lingering.endTurn(1, true)).isEqualTo(Step.SEND);
        }
        lingerAndGain();
        lingerInVain();
        lingerInVain();
    }

    private void lingerAndGain() {
        for (int look = 1; look <= Lingering.LOOKS_MAX; look++) {
            assertThat(lingering.endTurn(look, true)).isEqualTo(Step.LINGER);
            assertThat(lingering.looked()).isTrue();
        }
        assertThat(lingering.endTurn(Lingering.LOOKS_MAX + 1, true)).isEqualTo(Step.SEND);
    }

    private void lingerInVain() {
        assertThat(lingering.endTurn(1, true)).isEqualTo(Step.LINGER);
        assertThat(lingering.looked()).isTrue();
        assertThat(lingering.endTurn(1, true)).isEqualTo(Step.SEND);
    }
}
