package io.ringtail.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PrintableTest {
    private static final String TURNS_DIRECTION = Character.toString(0x202e);

    @Test
    void whatSteersATerminalIsEscapedAndAllElseStays() {
        String line = Printable.line("a\033[2J\r\n\t\0\177\u009b" + TURNS_DIRECTION + " größe € $1 \\");
        assertThat(line).isEqualTo("a\\x1b[2J\\x0d\\x0a\\x09\\x00\\x7f\\xc2\\x9b\\xe2\\x80\\xae größe € $1 \\");
        assertThat(Printable.line(line)).isEqualTo(line);
    }

    @Test
    void severalLinesKeepTheirLineFeedsAndTabs() {
        assertThat(Printable.lines("a\n\tb\r\u0085")).isEqualTo("a\n\tb\\x0d\\xc2\\x85");
    }

    @Test
    void jsonStaysJson() {
        assertThat(Printable.json("[\"\u009b" + Character.toString(0xe0001) + "é\"]"))
                .isEqualTo("[\"\\u009b\\udb40\\udc01é\"]");
    }
}
