package io.ringtail.bench.mixes;

import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/**
 * Collects the figures of all trials, and lays them out as two Markdown tables: rates with ratios, and costs. A figure
 * is the median of its rounds, and a dash where there is none. Confined to one thread.
 */
final class Report {
    record Row(String mix, int pipeline) {}

    /** A column of the table of rates. */
    private record Column(String title, boolean isRatio, ToDoubleFunction<Row> value) {}

    /** By the names of contestants. */
    final Map<String, String> versions = new LinkedHashMap<>();

    final List<String> failures = new ArrayList<>();

    private final List<Contestant> contestants;
    private final boolean sharesCore;
    private final Map<Row, Map<Contestant, List<Map<Figure, Double>>>> rows = new LinkedHashMap<>();

    /**
     * @param contestants the first is set in ratio to the others
     * @param sharesCore whether each has several processes, which take turns at one core
     */
    Report(List<Contestant> contestants, boolean sharesCore) {
        this.sharesCore = sharesCore;
        this.contestants = contestants;
    }

    void add(Row row, Contestant contestant, Map<Figure, Double> figures) {
        rows.computeIfAbsent(row, _ -> new HashMap<>())
                .computeIfAbsent(contestant, _ -> new ArrayList<>())
                .add(figures);
    }

    private double median(Row row, Contestant contestant, Figure figure) {
        List<Map<Figure, Double>> rounds = rows.getOrDefault(row, Map.of()).getOrDefault(contestant, List.of());
        return Median.of(rounds, round -> round.getOrDefault(figure, Double.NaN));
    }

    String rates() {
        List<Column> columns = rateColumns();
        StringBuilder table = head(columns.stream().map(Column::title).toList());
        for (Row row : rows.keySet()) {
            table.append(line(
                    row,
                    columns.stream()
                            .map(column -> TextTable.number(column.value.applyAsDouble(row)))
                            .toList()));
        }
        if (contestants.size() > 1) {
            table.append(summary("lowest", "all", List.copyOf(rows.keySet()), columns, Report::lowest));
            Map<Integer, List<Row>> byPipeline = rows.keySet().stream()
                    .collect(Collectors.groupingBy(Row::pipeline, LinkedHashMap::new, Collectors.toList()));
            if (byPipeline.size() > 1) {
                byPipeline.forEach((pipeline, some) -> table.append(means(pipeline.toString(), some, columns)));
            }
            table.append(means("all", List.copyOf(rows.keySet()), columns));
        }
        return table.toString();
    }

    private List<Column> rateColumns() {
        ToDoubleFunction<Row> own = this::ownRate;
        List<Column> columns =
                new ArrayList<>(List.of(new Column(contestants.getFirst().name() + ", ops/s", false, own)));
        for (Contestant other : contestants.subList(1, contestants.size())) {
            ToDoubleFunction<Row> rate = row -> median(row, other, Figure.RATE);
            columns.add(new Column(other.name() + ", ops/s", false, rate));
            columns.add(new Column("ratio", true, row -> own.applyAsDouble(row) / rate.applyAsDouble(row)));
        }
        if (contestants.stream().filter(Contestant::isPeer).count() > 1) {
            columns.add(
                    new Column("ratio to the fastest peer", true, row -> own.applyAsDouble(row) / fastestPeer(row)));
        }
        if (sharesCore) {
            columns.addAll(estimateColumns());
        }
        return columns;
    }

    /** With a core for each process, the busiest one would set the rate. */
    private List<Column> estimateColumns() {
        ToDoubleFunction<Row> own = row -> 1e6 / median(row, contestants.getFirst(), Figure.BUSIEST_CPU);
        List<Column> columns = new ArrayList<>(List.of(new Column("estimate with a core each, ops/s", false, own)));
        for (Contestant other : contestants.subList(1, contestants.size())) {
            ToDoubleFunction<Row> rate = row -> 1e6 / median(row, other, Figure.BUSIEST_CPU);
            columns.add(new Column(
                    "estimated ratio to " + other.name(),
                    true,
                    row -> Double.isNaN(ownRate(row)) ? Double.NaN : own.applyAsDouble(row) / rate.applyAsDouble(row)));
        }
        return columns;
    }

    private double ownRate(Row row) {
        return median(row, contestants.getFirst(), Figure.RATE);
    }

    private double fastestPeer(Row row) {
        return contestants.stream()
                .filter(Contestant::isPeer)
                .mapToDouble(peer -> median(row, peer, Figure.RATE))
                .filter(rate -> !Double.isNaN(rate))
                .max()
                .orElse(Double.NaN);
    }

    private String means(String pipeline, List<Row> rows, List<Column> columns) {
        return summary("geometric mean", pipeline, rows, columns, Report::geometricMean);
    }

    static double geometricMean(DoubleStream ratios) {
        return Math.exp(ratios.map(Math::log).average().orElse(Double.NaN));
    }

    private static double lowest(DoubleStream ratios) {
        return ratios.min().orElse(Double.NaN);
    }

    /** A row that only the other system has failed is left out. A failure of Ringtail must not improve the result. */
    private String summary(
            String title, String pipeline, List<Row> rows, List<Column> columns, ToDoubleFunction<DoubleStream> of) {
        List<String> cells = new ArrayList<>();
        for (Column column : columns) {
            DoubleStream ratios = rows.stream()
                    .filter(row -> !Double.isNaN(column.value.applyAsDouble(row)) || Double.isNaN(ownRate(row)))
                    .mapToDouble(column.value);
            cells.add(column.isRatio ? TextTable.number(of.applyAsDouble(ratios)) : "");
        }
        return line(title, pipeline, cells);
    }

    /** Each cell has the figures of all contestants, in their order; some are left out for peers. */
    String costs() {
        List<Figure> figures = Arrays.stream(Figure.values())
                .filter(figure -> figure != Figure.RATE && (!figure.isOptional() || isMeasured(figure)))
                .toList();
        StringBuilder table = head(figures.stream().map(Figure::title).toList());
        for (Row row : rows.keySet()) {
            table.append(
                    line(row, figures.stream().map(figure -> cell(row, figure)).toList()));
        }
        return table.toString();
    }

    private boolean isMeasured(Figure figure) {
        return rows.keySet().stream().anyMatch(row -> !Double.isNaN(median(row, contestants.getFirst(), figure)));
    }

    private String cell(Row row, Figure figure) {
        return contestants.stream()
                .filter(contestant -> !(figure.isOfRingtail() && contestant.isPeer()))
                .map(contestant -> TextTable.number(median(row, contestant, figure)))
                .collect(Collectors.joining(" / "));
    }

    private static StringBuilder head(List<String> titles) {
        return new StringBuilder(line("mix", "pipeline", titles))
                .append("|")
                .append("---|".repeat(titles.size() + 2))
                .append("\n");
    }

    private static String line(Row row, List<String> cells) {
        return line("`" + row.mix + "`", Integer.toString(row.pipeline), cells);
    }

    private static String line(String mix, String pipeline, List<String> cells) {
        return "| " + mix + " | " + pipeline + " | " + String.join(" | ", cells) + " |\n";
    }
}
