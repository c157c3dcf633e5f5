package io.ringtail.cluster.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.ring.TokenRanges.Slots;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TokenRangesTest {
    private static final TokenRanges SOME = TokenRanges.ofSlots(List.of(new Slots(0, 0), new Slots(100, 102), new Slots(16383, 16383)));

    @Test
    void aStretchIsFoundByWhereAWalkGoesOn() {
        assertThat(SOME.from(0)).isZero();
        assertThat(SOME.from(SOME.last(0) + 1)).isEqualTo(1);
        assertThat(SOME.from(SOME.last(1))).isEqualTo(1);
        assertThat(SOME.from(-1)).as("the last token").isEqualTo(2);
        assertThat(TokenRanges.ofSlots(List.of(new Slots(3, 4))).from(-1)).as("behind all").isEqualTo(1);
        assertThat(SOME.last(2)).isEqualTo(-1);
    }

    @Test
    void everySlotIsPickedAsOftenAsAnyOther() {
        Random random = new Random(1);
        int[] counts = new int[16384];
        for (int i = 0; i < 50_000; i++) {
            long token = SOME.pick(random.nextLong());
            int index = SOME.from(token);
            assertThat(Long.compareUnsigned(token, SOME.first(index))).isNotNegative();
            counts[(int) (token >>> 50)]++;
        }
        for (int slot : new int[] {0, 100, 101, 102, 16383}) {
            assertThat(counts[slot]).as("slot %d", slot).isBetween(9_000, 11_000);
        }
        assertThat(TokenRanges.ofSlots(List.of()).pick(7)).as("of nothing").isEqualTo(7);
    }

    @Test
    void aPlaceSaysHowMuchLiesBeforeIt() {
        assertThat(SOME.partBefore(0)).isZero();
        assertThat(SOME.partBefore(SOME.last(0) + 1)).isEqualTo(0.2);
        assertThat(SOME.partBefore(SOME.first(1))).isEqualTo(0.2);
        assertThat(SOME.partBefore(SOME.first(1) + (3L << 49))).as("half of three slots").isEqualTo(0.5);
        assertThat(SOME.partBefore(-1)).isEqualTo(1, org.assertj.core.api.Assertions.within(1e-9));
    }

    @Test
    void slotsComeInOrder() {
        assertThatThrownBy(() -> TokenRanges.ofSlots(List.of(new Slots(3, 5), new Slots(5, 6)))).isInstanceOf(IllegalArgumentException.class);
    }
}
