package io.ringtail.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.bench.TextTable;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ExcerptTest {
    private static String excerpt(String rules, Object output) throws IOException {
        Excerpt excerpt = new Excerpt(new MarkedSection("name", rules, "", ""));
        excerpt.add(new ShownCommand("    command"), output.toString().lines().toList());
        return excerpt.finish("").replace("    command", "").strip() + "\n";
    }

    @Test
    void emptyCellsAndTitlesKeepTheirColumns() throws IOException {
        TextTable table = new TextTable()
                .row("", "p50 ms", "unwanted", "ratio")
                .row("a node joins", "", 1, 1234567.0)
                .row("", 0.5, 2, "");
        assertThat(excerpt("table: =while|ratio|p50 ms", "progress  1\nmore progress  2  3\n\n" + table + "7 wait"))
                .isEqualTo("""
                    | while | ratio | p50 ms |
                    |---|---|---|
                    | a node joins | 1,234,567 | |
                    | | | 0.50 |
                    """);
    }

    @Test
    void ratesAndCostsBecomeOneTable() throws IOException {
        String output = """
            | mix | pipeline | ratio | ratio |
            |---|---|---|---|
            | a | 1 | 2 | 3 |
            | a | 16 | 4 | 5 |
            | mean | all | 6 | 7 |

            | mix | pipeline | p99 |
            |---|---|---|
            | a | 1 | 8 |
            | a | 16 | 9 |
            """;
        String table = """
            | mix | Redis | Valkey | p99 |
            |---|---|---|---|
            | a | 2 | 3 | 8 |
            | a | 4 | 5 | 9 |
            | mean | 6 | 7 | |
            """;
        assertThat(excerpt("table: mix|ratio=Redis|ratio=Valkey|p99", output + "\n" + output))
                .isEqualTo(table + "\n" + table);
    }

    @Test
    void chosenLinesBecomeSentences() throws IOException {
        assertThat(excerpt("lines: ^export: (.+)\nlast: count", "warm\ncount 1\ncount 2.\nexport: one\nexport: two"))
                .isEqualTo("Count 2.\nOne.\nTwo.\n");
    }

    @Test
    void aMissingColumnOrLineFails() {
        String output = new TextTable().row("a", "b").row(1, 2) + "done";
        assertThatThrownBy(() -> excerpt("table: a|c", output)).hasMessageContaining("a|c");
        assertThatThrownBy(() -> excerpt("table: a|c\nlines: done", output)).hasMessageContaining("[a|c]");
        assertThatThrownBy(() -> excerpt("table: a|b\nlast: gone", output)).hasMessageContaining("[gone]");
    }
}
