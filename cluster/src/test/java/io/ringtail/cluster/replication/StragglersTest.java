package io.ringtail.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StragglersTest {
    private final Stragglers stragglers = new Stragglers();

    private boolean waitAfterTurn(int ended, int opened) {
        stragglers.ended(ended);
        for (int i = 0; i < opened; i++) {
            stragglers.opened(1);
        }
        return stragglers.waitForNextTurn();
    }

    @Test
    void fewEntriesWaitForTheClientsThatAreBeingAnswered() {
        assertThat(waitAfterTurn(40, 41)).isFalse();
        assertThat(waitAfterTurn(40, 40)).isTrue();
    }

    @Test
    void noEntryWaitsTwice() {
        assertThat(waitAfterTurn(40, 1)).isTrue();
        assertThat(waitAfterTurn(40, 1)).isFalse();
        assertThat(waitAfterTurn(40, 0)).isFalse();
    }

    @Test
    void fewClientsNeverWait() {
        for (int turn = 0; turn < 10; turn++) {
            assertThat(waitAfterTurn(Stragglers.ENDED_MIN - 1, 1)).isFalse();
        }
    }
}
