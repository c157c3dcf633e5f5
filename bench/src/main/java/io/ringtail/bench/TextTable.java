package io.ringtail.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Rows of text, lined up: the first column to the left, the others to the right. Confined to one thread. */
public final class TextTable {
    private final List<String[]> rows = new ArrayList<>();

    /** A cell that is a {@code double} is shown as a {@link #number}, and any other as its text. */
    public TextTable row(Object... cells) {
        rows.add(Stream.of(cells).map(TextTable::text).toArray(String[]::new));
        return this;
    }

    public static String text(Object cell) {
        return cell instanceof Double value ? number(value) : cell.toString();
    }

    /** A number fit to be read: three significant digits and more, thousands grouped; a dash when it is none. */
    public static String number(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        double size = Math.abs(value);
        String format = size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : size >= 0.1 || size == 0 ? "%.2f" : "%.3f";
        return String.format(Locale.ROOT, format, value);
    }

    @Override
    public String toString() {
        int columns = rows.stream().mapToInt(row -> row.length).max().orElse(0);
        int[] widths = new int[columns];
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                String padding = " ".repeat(widths[i] - row[i].length());
                line.append(i == 0 ? "" : "  ").append(i == 0 ? row[i] + padding : padding + row[i]);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
