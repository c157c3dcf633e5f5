package io.ringtail.server.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ScanCursorTest {
    @Test
    void everyCursorFitsIntoADoubleAndNeitherSkipsNorStandsStill() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        for (int i = 0; i < 100_000; i++) {
            long place = random.nextLong() >>> random.nextInt(64);
            long behind = ScanCursor.behind(place);
            long at = ScanCursor.at(place);
            assertThat((long) (double) behind).as("seed " + seed).isEqualTo(behind);
            assertThat(behind).isBetween(0L, ScanCursor.MAX);
            assertThat(at).isBetween(0L, ScanCursor.MAX);
            assertThat(Long.compareUnsigned(ScanCursor.place(at), place)).isNotPositive();
            assertThat(ScanCursor.isInLaterStretch(place, ScanCursor.place(at))).isFalse();
            if (behind != 0) {
                assertThat(ScanCursor.isInLaterStretch(ScanCursor.place(behind), place)).isTrue();
                assertThat(ScanCursor.isInLaterStretch(ScanCursor.place(behind) - 1, place)).isFalse();
            }
        }
    }

    @Test
    void theLastStretchHasNoCursorBehindIt() {
        assertThat(ScanCursor.behind(-1)).isZero();
        assertThat(ScanCursor.behind(-1L << 19)).isZero();
        assertThat(ScanCursor.behind((-1L << 19) - 1)).isNotZero();
        assertThat(ScanCursor.place(0)).isZero();
    }

    @Test
    void aSmallPlaceIsHardlyEverTakenForACursor() {
        int taken = 0;
        for (long place = 1; place < 1 << 16; place++) {
            taken += ScanCursor.place(place << 30) == place << 30 ? 0 : 1;
        }
        assertThat(taken).isLessThan(1 << 9);
    }
}
