package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ByteTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "plain", "pässwörd", "密码", "🦝 ring"})
    void whatIsUtf8IsThatText(String text) {
        assertThat(ByteText.of(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
        assertThat(ByteText.bytes(text)).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Latin-1; cut short; too long a form; a surrogate; beyond Unicode. */
    @ParameterizedTest
    @ValueSource(strings = {"70e47373", "e4", "c3", "e282", "f09fa6", "c080", "eda080edb280", "edb3a4", "f5808080", "ff00fe", "c3a4e4c3a4"})
    void otherBytesComeBackToo(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);

        assertThat(ByteText.bytes(ByteText.of(bytes))).isEqualTo(bytes);
    }

    @Test
    void anyBytesComeBack() {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);

            assertThat(ByteText.bytes(ByteText.of(bytes))).as("seed " + seed + ", " + HexFormat.of().formatHex(bytes)).isEqualTo(bytes);
        }
    }
}
