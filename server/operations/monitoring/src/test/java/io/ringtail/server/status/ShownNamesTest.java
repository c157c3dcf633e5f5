package io.ringtail.server.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ShownNamesTest {
    @Test
    void lettersBeforeACutCharacterStayLetters() {
        byte[] name = "ключ鍵".getBytes(UTF_8);
        assertThat(Shown.name(Arrays.copyOf(name, 7), true)).isEqualTo("клю...");
        assertThat(Shown.name(Arrays.copyOf(name, 10), true)).isEqualTo("ключ...");
        assertThat(Shown.name(name, true)).isEqualTo("ключ鍵...");
    }

    @Test
    void ordinaryTextIsShownAsItIs() {
        String text = "5 € „so“ ‘it’ — हिन्दी น้ำ 👍🏽 👩\u200d💻 ❤\ufe0f 1\ufe0f\u20e3 e\u0301";
        assertThat(Shown.name(text.getBytes(UTF_8), false)).isEqualTo(text);
        String lines = text + "\r\n\t5\u00a0€\n";
        assertThat(Shown.value(lines.getBytes(UTF_8), 1000)).isEqualTo(lines);
    }

    @Test
    void whatHidesOrSteersIsEscaped() {
        for (int each : new int[] {'\n', 0x1b, 0x7f, 0x9b, 0xa0, 0x200b, 0x200d, 0x2028, 0x202e, 0x3164, 0xfe0f}) {
            assertThat(Shown.name(("a" + (char) each + "z").getBytes(UTF_8), false))
                    .matches("a(\\\\x..)+z");
        }
    }

    @Test
    void bytesThatAreNoTextAreAllShown() {
        assertThat(Shown.name(new byte[] {'a', (byte) 0xd0}, false)).isEqualTo("a\\xd0");
        assertThat(Shown.name(new byte[] {(byte) 0xff, (byte) 0xd0}, true)).isEqualTo("\\xff\\xd0...");
    }

    @Test
    void anArgumentThatTheSlowLogHasCutStaysText() {
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        logged.write(("k" + "ю".repeat(100)).getBytes(UTF_8), 0, 128);
        logged.writeBytes("... (73 more bytes)".getBytes(UTF_8));
        assertThat(Shown.loggedArgument(logged.toByteArray())).isEqualTo("k" + "ю".repeat(63) + "...");
    }
}
