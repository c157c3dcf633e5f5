package io.ringtail.bench.figures;

import io.ringtail.bench.TextTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A table that is read back from Markdown, or from the text of a {@link TextTable}. Immutable. */
record PrintedTable(List<String> titles, List<List<String>> rows) {
    private static final Pattern ALIGNED_CELL = Pattern.compile("\\S+(?: \\S+)*");

    /** The mix and the pipeline name a row in both tables of a mix. */
    private static final int KEY_COLUMNS = 2;

    /** The tables by the index of their first line. A table that only adds columns is joined to the one before it. */
    static Map<Integer, PrintedTable> allOf(List<String> lines) {
        TreeMap<Integer, PrintedTable> tables = new TreeMap<>();
        int index = 0;
        while (index < lines.size()) {
            List<String> block =
                    lines.stream().skip(index).takeWhile(PrintedTable::isRow).toList();
            if (block.size() > 1) {
                PrintedTable table = parse(block);
                Map.Entry<Integer, PrintedTable> last = tables.lastEntry();
                if (last != null && last.getValue().isContinuedBy(table)) {
                    tables.put(last.getKey(), last.getValue().join(table));
                } else {
                    tables.put(index, table);
                }
            }
            index += block.size() + 1;
        }
        return tables;
    }

    private static boolean isRow(String line) {
        return line.startsWith("|") || line.strip().contains("  ");
    }

    private static PrintedTable parse(List<String> lines) {
        String head = lines.getFirst();
        List<List<String>> cells = lines.stream()
                .filter(line -> !line.startsWith("|---"))
                .map(line -> head.startsWith("|") ? markdownCells(line) : alignedCells(head, line))
                .toList();
        return new PrintedTable(cells.getFirst(), cells.subList(1, cells.size()));
    }

    private static List<String> markdownCells(String line) {
        return Stream.of(line.substring(1, line.length() - 1).split("\\|", -1))
                .map(String::strip)
                .toList();
    }

    /** Cells may be empty, so their places count: each cell but the first ends where its title ends. */
    private static List<String> alignedCells(String head, String line) {
        Matcher first = ALIGNED_CELL.matcher(line);
        int start = first.lookingAt() ? first.end() : 0;
        List<String> cells = new ArrayList<>(List.of(line.substring(0, start)));
        for (MatchResult title : ALIGNED_CELL.matcher(head).results().toList()) {
            if (title.start() > 0) {
                int end = Math.clamp(title.end(), start, line.length());
                cells.add(line.substring(start, end).strip());
                start = end;
            }
        }
        return cells;
    }

    private boolean isContinuedBy(PrintedTable next) {
        return key(titles).equals(key(next.titles)) && Collections.disjoint(titles, values(next.titles));
    }

    private PrintedTable join(PrintedTable next) {
        return new PrintedTable(
                extended(titles, next.titles),
                rows.stream().map(row -> extended(row, next.rowOf(key(row)))).toList());
    }

    private List<String> rowOf(List<String> key) {
        return rows.stream()
                .filter(row -> key(row).equals(key))
                .findFirst()
                .orElse(Collections.nCopies(titles.size(), ""));
    }

    private static List<String> key(List<String> row) {
        return row.stream().limit(KEY_COLUMNS).toList();
    }

    private static List<String> values(List<String> row) {
        return row.stream().skip(KEY_COLUMNS).toList();
    }

    private static List<String> extended(List<String> row, List<String> other) {
        return Stream.concat(row.stream(), values(other).stream()).toList();
    }

    /**
     * Returns some columns as Markdown, or nothing if one is missing.
     *
     * @param columns as in {@code title|title=new title}. A repeated title means the next column that has it.
     */
    Optional<String> markdown(String columns) {
        List<Integer> indexes = new ArrayList<>();
        List<String> newTitles = new ArrayList<>();
        for (String column : columns.split("\\|", -1)) {
            List<String> names = List.of(column.split("=", 2));
            indexes.add(IntStream.range(0, titles.size())
                    .filter(index -> titles.get(index).equals(names.getFirst()) && !indexes.contains(index))
                    .findFirst()
                    .orElse(-1));
            newTitles.add(names.getLast());
        }
        if (indexes.contains(-1)) {
            return Optional.empty();
        }
        StringBuilder text = new StringBuilder(line(newTitles) + "|---".repeat(indexes.size()) + "|\n");
        rows.forEach(row -> text.append(line(indexes.stream().map(row::get).toList())));
        return Optional.of(text.toString());
    }

    private static String line(List<String> cells) {
        return cells.stream()
                .map(cell -> cell.isEmpty() || cell.equals("-") ? " " : " " + cell + " ")
                .collect(Collectors.joining("|", "|", "|\n"));
    }
}
