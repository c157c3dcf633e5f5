package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import io.ringtail.bench.mixes.SweepTrial.Failed;
import io.ringtail.bench.mixes.SweepTrial.Outcome;
import io.ringtail.bench.mixes.SweepTrial.Timed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.DoubleStream;

/** The rows of a sweep, the worst first. Confined to one thread. */
final class SweepReport {
    /** @param outcomes that of Ringtail, and then those of the other systems */
    record Row(String operation, String data, List<Outcome> outcomes) {
        /** To the fastest of the others; NaN if none has the commands, and 0 if Ringtail has failed. */
        double ratio() {
            if (!(outcomes.getFirst() instanceof Timed own)) {
                return 0;
            }
            return own.rate()
                    / outcomes.stream()
                            .skip(1)
                            .filter(Timed.class::isInstance)
                            .mapToDouble(other -> ((Timed) other).rate())
                            .max()
                            .orElse(Double.NaN);
        }

        private Object[] cells() {
            List<Object> cells = new ArrayList<>(List.of(operation, data, ratio()));
            for (Outcome outcome : outcomes) {
                cells.addAll(
                        outcome instanceof Timed timed ? List.of(timed.rate(), timed.cpuMicros()) : List.of("-", "-"));
            }
            return cells.toArray();
        }
    }

    private final List<String> systems;
    private final List<Row> rows = new ArrayList<>();

    SweepReport(List<String> systems) {
        this.systems = systems;
    }

    void add(Row row) {
        rows.add(row);
    }

    /** A peer may lack a command, so only those of Ringtail count. */
    List<String> failures() {
        List<String> failures = new ArrayList<>();
        for (Row row : rows) {
            if (row.outcomes.getFirst() instanceof Failed(String reason)) {
                failures.add(row.operation + " on " + row.data + ": " + reason);
            }
        }
        return failures;
    }

    @Override
    public String toString() {
        List<String> head = new ArrayList<>(List.of("operation", "data", "ratio"));
        systems.forEach(name -> head.addAll(List.of(name + ", ops/s", "CPU µs/op")));
        TextTable table = new TextTable().row(head.toArray());
        rows.stream().sorted(Comparator.comparingDouble(Row::ratio)).forEach(row -> table.row(row.cells()));
        double[] ratios = rows.stream()
                .mapToDouble(Row::ratio)
                .filter(ratio -> !Double.isNaN(ratio))
                .toArray();
        return table + "\n" + ratios.length + " of " + rows.size() + " rows have a ratio. Geometric mean: "
                + TextTable.number(Report.geometricMean(DoubleStream.of(ratios)));
    }
}
