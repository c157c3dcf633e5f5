package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ByteSourceTest {

    @ParameterizedTest
    @ValueSource(bytes = {0, 1, 0x7F, -1})
    void aVarlongOfAnyLengthIsReadWhateverFollows(byte following) {
        for (int shift = 0; shift < Long.SIZE; shift++) {
            for (long value : new long[] {1L << shift, (1L << shift) - 1, 0x9E3779B97F4A7C15L >>> shift}) {
                byte[] bytes = new byte[20];
                Arrays.fill(bytes, following);
                int end = Numbers.putVarint(bytes, 1, value);
                ByteSource in = new ByteSource().set(bytes, 1, bytes.length - 1);

                assertThat(in.varlong()).isEqualTo(value);
                assertThat(in.offset()).isEqualTo(end);
                assertThatIllegalArgumentException().as("cut off").isThrownBy(in.set(bytes, 1, end - 2)::varlong);
            }
        }
    }

    @Test
    void aVarlongWithANeedlessByteIsRefused() {
        byte[] padded = {-1, 0, 1, 1, 1, 1, 1, 1, 1};

        assertThatIllegalArgumentException().isThrownBy(new ByteSource().set(padded, 0, padded.length)::varlong);
    }
}
