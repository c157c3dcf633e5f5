package io.ringtail.engine.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Words give what the JDK gives, at every size around theirs. */
final class ShortBytesTest {
    private static final int SIZE_MAX = 42;

    @Test
    void aCopyWithinOneArrayIsThatOfTheJdk() {
        for (int size = 0; size <= SIZE_MAX; size++) {
            for (int at = 0; at <= 2 * SIZE_MAX; at++) {
                byte[] copied = ascending(3 * SIZE_MAX);
                byte[] expected = copied.clone();
                System.arraycopy(expected, SIZE_MAX, expected, at, size);

                ShortBytes.copy(copied, SIZE_MAX, copied, at, size);

                assertThat(copied).as("%d bytes to %d", size, at).isEqualTo(expected);
            }
        }
    }

    @Test
    void theOrderIsThatOfTheJdkWhereverTheDifferenceIs() {
        for (int size = 0; size <= SIZE_MAX; size++) {
            for (int otherSize = 0; otherSize <= SIZE_MAX; otherSize++) {
                for (int differing = 0; differing <= otherSize; differing++) {
                    byte[] one = ascending(1 + size);
                    byte[] other = ascending(2 + otherSize);
                    other[1 + differing] ^= (byte) 0x80;
                    int expected = Integer.signum(Arrays.compareUnsigned(one, 1, 1 + size, other, 1, 1 + otherSize));

                    assertThat(Integer.signum(ShortBytes.compare(one, 1, size, other, 1, otherSize)))
                            .as("%d and %d bytes, differing at %d", size, otherSize, differing)
                            .isEqualTo(expected);
                }
            }
        }
    }

    private static byte[] ascending(int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) {
            bytes[i] = (byte) (7 * i);
        }
        return bytes;
    }
}
