package io.ringtail.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class CollectorPausesTest {
    @Test
    void aCollectionIsCountedUntilTheReset() {
        CollectorPauses pauses = new CollectorPauses();
        pauses.start();
        try {
            System.gc();
            await().until(() -> pauses.totals().count() > 0);
        } finally {
            pauses.stop();
        }
        CollectorPauses.Totals totals = pauses.totals();
        assertThat(totals.longestMillis()).isBetween(totals.millis() / totals.count(), totals.millis());
        pauses.reset();
        assertThat(pauses.totals().count()).isZero();
    }
}
