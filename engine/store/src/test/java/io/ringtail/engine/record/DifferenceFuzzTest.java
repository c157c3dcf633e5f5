package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.api.FuzzedDataProvider;
import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;

class DifferenceFuzzTest {
    @FuzzTest(maxDuration = "20s")
    void anyBytesAreATargetAndADifferenceOrNone(FuzzedDataProvider data) {
        byte[] base = data.consumeBytes(data.consumeInt(0, 4200));
        byte[] other = data.consumeRemainingAsBytes();
        byte[] into = new byte[Difference.RECORD_BYTES_MAX];
        assertThat(Difference.apply(base, base.length, other, 0, other.length, into))
                .isBetween(-1, into.length);

        Difference encoder = new Difference();
        int size = encoder.encode(base, base.length, other, other.length, other.length);
        if (size >= 0) {
            int applied = Difference.apply(base, base.length, encoder.bytes(), 0, size, into);
            assertThat(Arrays.copyOf(into, applied)).isEqualTo(other);
        }
    }
}
