package io.ringtail.server.command.dump;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LzfTest {
    /** Random stretches, and copies from within the reach of a match and from beyond it. */
    private static byte[] repeating(SplittableRandom random) {
        byte[] data = new byte[random.nextInt(1 << random.nextInt(1, 19))];
        random.nextBytes(data);
        for (int at = 1; at < data.length; at += random.nextInt(40)) {
            int distance = 1 + random.nextInt(Math.min(at, 1 << random.nextInt(18)));
            for (int end = Math.min(data.length, at + random.nextInt(1 << random.nextInt(10))); at < end; at++) {
                data[at] = data[at - distance];
            }
        }
        return data;
    }

    @Test
    void whatIsCompressedComesBackTheSame() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        SplittableRandom random = new SplittableRandom(seed);
        long plainBytes = 0;
        long compressedBytes = 0;
        for (int round = 0; round < 500; round++) {
            byte[] data = repeating(random);
            int from = random.nextInt(data.length / 8 + 1);
            int to = data.length - random.nextInt(data.length / 8 + 1);
            byte[] compressed = new byte[2 * data.length];
            int size = Lzf.compress(data, from, to - from, compressed);
            byte[] back = new byte[to - from];

            assertThat(Lzf.decompress(compressed, 0, size, back))
                    .as("seed %d", seed)
                    .isTrue();
            assertThat(Arrays.mismatch(back, 0, back.length, data, from, to))
                    .as("seed %d", seed)
                    .isEqualTo(-1);
            plainBytes += back.length;
            compressedBytes += size;
        }
        assertThat(compressedBytes).as("seed %d", seed).isLessThan(plainBytes * 3 / 4);
    }

    @Test
    void whatDoesNotFitTakesNoBytes() {
        byte[] data = "no four bytes of this come twice, save these: save".getBytes(US_ASCII);
        int size = Lzf.compress(data, 0, data.length, new byte[2 * data.length]);

        assertThat(size).isPositive();
        for (int room = 0; room < size; room++) {
            assertThat(Lzf.compress(data, 0, data.length, new byte[room])).isZero();
        }
    }
}
