package io.ringtail.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.bench.BenchCommand;
import io.ringtail.bench.Median;
import io.ringtail.bench.TextTable;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Holds the page of benchmarks to the program, and the README and the page on sizing to the page of benchmarks. */
final class PublishedFiguresTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void everyMarkedCommandParses() throws IOException {
        CommandLine bench = new CommandLine(new BenchCommand());
        assertThat(sections().stream().flatMap(section -> section.commands().stream()))
                .isNotEmpty()
                .allSatisfy(command -> {
                    List<String> words = command.words().stream()
                            .dropWhile(word -> word.matches("[A-Z_]+=.*"))
                            .toList();
                    assertThat(words).startsWith("./ringtail", "bench").doesNotContain("figures");
                    assertThat(bench.parseArgs(words.stream().skip(2).toArray(String[]::new))
                                    .hasSubcommand())
                            .isTrue();
                    command.plot().ifPresent(plot -> assertThat(plot).matches("(docs|target)/[a-z-]+\\.svg"));
                    if (words.contains("latency")) {
                        assertThat(command.plot())
                                .as("the default plot would be an uncommitted change")
                                .isPresent();
                    }
                });
    }

    @Test
    void theReadmeHasTheRatiosOfTheMixes() throws IOException {
        List<String> readme = Files.readAllLines(ROOT.resolve("README.md"));
        for (String nodes : List.of("one node", "three nodes")) {
            String section = nodes.replace(' ', '-');
            assertThat(readme)
                    .contains(
                            "| " + nodes + ", geometric mean" + lowestRatios(section, "geometric mean"),
                            "| " + nodes + ", weakest mix" + lowestRatios(section, "`.+`"));
        }
    }

    @Test
    void theReadmeHasTheGainsOfMoreNodes() throws IOException {
        assertThat(Files.readString(ROOT.resolve("README.md")).replace('\n', ' '))
                .contains(
                        "six nodes serve " + gain("Ringtail;cluster", 6) + " times",
                        "nine nodes " + gain("Ringtail;cluster", 9) + " times",
                        "Redis Cluster reaches " + gain("Redis Cluster;cluster", 6) + " and "
                                + gain("Redis Cluster;cluster", 9) + " times",
                        "Plain clients get " + gain("Ringtail;plain", 6) + " and " + gain("Ringtail;plain", 9));
    }

    @Test
    void sizingHasTheRatesOfTheTables() throws IOException {
        assertThat(Files.readString(ROOT.resolve("docs/sizing.md")))
                .contains(
                        "a single node, one request at a time" + rates("one-node", "`.+`;1;.*"),
                        "a single node, pipelines of 16" + rates("one-node", "`.+`;16;.*"),
                        "three nodes on one core, one request at a time" + rates("three-nodes", "`.+`;1;.*"),
                        "three nodes on one core, pipelines of 16" + rates("three-nodes", "`.+`;16;.*"),
                        "reads that miss the page cache, on two cores" + rates("disk", "(?!.*Kvrocks).*uniform.*"));
    }

    private static String lowestRatios(String section, String mix) throws IOException {
        return String.format(
                Locale.ROOT,
                " | %.2f | %.2f |",
                ascending(section, "ratio to Redis", mix + ";1;.*")[0],
                ascending(section, "ratio to Redis", mix + ";16;.*")[0]);
    }

    private static String gain(String line, int nodes) throws IOException {
        return String.format(Locale.ROOT, "%.1f", Math.exp(meanLogRate(line, nodes) - meanLogRate(line, 3)));
    }

    private static double meanLogRate(String line, int nodes) throws IOException {
        double[] rates = ascending("scale", "estimate with a core each, ops/s", line + ";[^;]+;\\d+;" + nodes + ";.*");
        return DoubleStream.of(rates).map(Math::log).average().orElseThrow();
    }

    /** The lowest, the median and the highest, to two digits. */
    private static String rates(String section, String rows) throws IOException {
        double[] rates = ascending(section, "ops/s", rows);
        return Stream.of(rates[0], Median.of(rates), rates[rates.length - 1])
                .map(rate -> TextTable.number(
                        BigDecimal.valueOf(rate).round(new MathContext(2)).doubleValue()))
                .collect(Collectors.joining(" | ", " | ", " |"));
    }

    /** A column's numbers in the rows that match when their cells are joined by semicolons. */
    private static double[] ascending(String name, String column, String rows) throws IOException {
        double[] numbers = sections().stream()
                .filter(section -> section.name().equals(name))
                .flatMap(section -> PrintedTable.allOf(section.body().lines().toList()).values().stream())
                .flatMap(table -> table.rows().stream()
                        .filter(row -> String.join(";", row).matches(rows))
                        .map(row -> row.get(table.titles().indexOf(column))))
                .mapToDouble(cell -> Double.parseDouble(cell.replace(",", "")))
                .sorted()
                .toArray();
        assertThat(numbers).as("rows %s of %s", rows, name).isNotEmpty();
        return numbers;
    }

    private static List<MarkedSection> sections() throws IOException {
        return MarkedSection.allOf(Files.readString(ROOT.resolve("docs/benchmarks.md")));
    }
}
