package io.ringtail.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static Set<Long> expired(int count, long ageMillis, long nowMillis) {
        return new Retention(count, Duration.ofMillis(ageMillis))
                .expired(new TreeMap<>(Map.of(10L, 20L, 20L, 30L, 30L, 40L)), nowMillis);
    }

    @Test
    void aBackupStaysWhileItHasAMomentWithinTheAge() {
        assertThat(expired(1, 20, 40)).isEmpty();
        assertThat(expired(1, 19, 40)).containsExactly(10L);
    }

    @Test
    void theNewestStayHoweverOldTheyAre() {
        assertThat(expired(1, 1, 1000)).containsExactlyInAnyOrder(10L, 20L);
        assertThat(expired(2, 1, 1000)).containsExactly(10L);
    }

    @Test
    void aCountAloneDoesNotLookAtTheClock() {
        assertThat(expired(1, 0, 0)).containsExactlyInAnyOrder(10L, 20L);
    }
}
