package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A group cannot have read more entries than its stream ever had, so its lag is never negative. */
class GroupLagTest {
    private final CommandTester tester = new CommandTester();

    @AfterEach
    void close() throws IOException {
        tester.close();
    }

    private void run(String... lines) {
        for (String line : lines) {
            assertThat(tester.run(line)).as(line).doesNotStartWith("-");
        }
    }

    private void assertProgress(long read, long lag) {
        assertThat(tester.run("XINFO GROUPS s")).contains("\"entries-read\" :" + read + " \"lag\" :" + lag + "]");
    }

    @Test
    void createCapsTheCount() {
        run("XADD s 1 a b", "XGROUP CREATE s g $ ENTRIESREAD 100");
        assertProgress(1, 0);
        run("XADD s 2 a b");
        assertProgress(1, 1);
    }

    @Test
    void setidCapsTheCountAndReadingDoesNotPassIt() {
        run("XADD s 1 a b", "XADD s 2 a b", "XGROUP CREATE s g 0", "XGROUP SETID s g 1 ENTRIESREAD 50");
        assertProgress(2, 0);
        run("XREADGROUP GROUP g c STREAMS s >", "XADD s 3 a b");
        assertProgress(2, 1);
    }

    @Test
    void loweringTheCountOfTheStreamLowersThoseOfItsGroups() {
        run("XADD s 1 a b", "XSETID s 1 ENTRIESADDED 50", "XGROUP CREATE s g $ ENTRIESREAD 40");
        run("XSETID s 1 ENTRIESADDED 3", "XADD s 2 a b");
        assertProgress(3, 1);
    }

    @Test
    void countOfTheStreamDoesNotOverflow() {
        run("XADD s 1 a b", "XSETID s 1 ENTRIESADDED " + Long.MAX_VALUE, "XGROUP CREATE s g 0", "XADD s 2 a b");
        run("XREADGROUP GROUP g c STREAMS s >");
        assertProgress(Long.MAX_VALUE, 0);
    }

    @Test
    void restoreCapsTheCount() {
        // One entry, and a group that has read 100.
        byte[] dump = HexFormat.of()
                .parseHex("130110000000000000000100000000000000001d1d0000000a00010100010101816102000102"
                        + "01000100018162020401ff01010001000000010101670100406400000a00faf3bf865a835e18");
        String payload = new String(dump, StandardCharsets.ISO_8859_1);
        assertThat(tester.run(List.of("RESTORE", "s", "0", payload))).isEqualTo("OK");
        run("XADD s 2 a b");
        assertProgress(1, 1);
    }
}
