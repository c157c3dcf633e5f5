package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.cluster.view.Restart;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The tester runs each command in the exclusive section, as a transaction does. Long ones have to ask to leave it. */
class LongSketchCommandsTest {
    @AutoClose
    private final CommandTester tester = new CommandTester();

    private void succeed(String... lines) {
        for (String line : lines) {
            assertThat(tester.run(line)).as("%.60s", line).doesNotStartWith("-");
        }
    }

    private void assertLeaves(String line) {
        assertThatThrownBy(() -> tester.run(line), "%.60s", line)
                .isInstanceOf(Restart.class)
                .hasMessage("BACKGROUND");
    }

    private static String each(int count, String template) {
        return IntStream.range(0, count)
                .mapToObj(i -> " " + template.replace("#", "" + i))
                .collect(Collectors.joining());
    }

    @Test
    void longReadsLeave() {
        succeed("TOPK.RESERVE topk 1 1 256 0.9", "CMS.INITBYDIM cms 1 256", "TDIGEST.CREATE digest");
        succeed("BF.INSERT bloom CAPACITY 1 EXPANSION 1 ITEMS" + each(100, "#"));
        assertLeaves("TOPK.COUNT topk" + each(500, "#"));
        assertLeaves("CMS.QUERY cms" + each(500, "#"));
        assertLeaves("BF.MEXISTS bloom" + each(500, "#"));
        assertLeaves("TDIGEST.CDF digest" + " 1".repeat(40_000));
    }

    @Test
    void manyObservationsLeave() {
        succeed("TDIGEST.CREATE digest");
        assertLeaves("TDIGEST.ADD digest" + " 1".repeat(40_000));
    }

    @Test
    void aMergeOfManySparseSketchesLeaves() {
        succeed("CMS.INITBYDIM wide 100000000 1", "CMS.INITBYDIM empty 100000000 1");
        succeed("CMS.INCRBY wide" + each(100, "# 1"));
        assertLeaves("CMS.MERGE wide 101 wide" + " empty".repeat(100));
    }

    @Test
    void additionsThatMoveLargeItemsLeave() {
        succeed("TOPK.RESERVE topk 31 1000 1 0.9");
        for (int i = 0; i < 31; i++) {
            succeed("TOPK.ADD topk " + i + "x".repeat(60_000));
        }
        assertLeaves("TOPK.INCRBY topk" + each(31, "# 2"));
    }
}
