package io.ringtail.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import org.junit.jupiter.api.Test;

class KeyTrackingTest {
    @Test
    void aHeavyKeyThatComesLateIsFoundAmongManyOthers() {
        HeavyKeys keys = new HeavyKeys();
        for (int i = 0; i < 60_000; i++) {
            keys.add("once" + i, 10);
            if (i >= 30_000 && i % 100 == 0) {
                keys.add("heavy", 10);
            }
        }
        assertThat(keys.top(1)).containsExactly(new HeavyKeys.Heavy("heavy", 3000));
        assertThat(keys.top(Integer.MAX_VALUE)).hasSizeLessThanOrEqualTo(2048);
    }

    @Test
    void longNamesTakeBoundedMemory() {
        HeavyKeys keys = new HeavyKeys();
        for (int i = 0; i < 200; i++) {
            keys.add("k".repeat(65_000) + i, i);
        }
        assertThat(keys.top(Integer.MAX_VALUE)).hasSizeBetween(1, 64);
    }

    @Test
    void aTrackingWhoseTimeIsOverWantsNothingAndMakesWay() {
        Traffic traffic = new Traffic();
        assertThat(traffic.track(lasting(0))).isTrue();
        assertThat(traffic.wants(0)).isFalse();
        assertThat(traffic.track(lasting(Long.MAX_VALUE))).isTrue();
        assertThat(traffic.wants(0)).isTrue();
        assertThat(traffic.track(null)).isFalse();
    }

    private static KeyTracking lasting(long millis) {
        return new KeyTracking(new KeyTracking.Options(true, true, 10, millis, 1, new BitSet()));
    }
}
