package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import io.ringtail.bench.load.Waits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** One system on one mix, as a row of a Markdown table. Rates are operations a second. Immutable. */
record LatencyRow(String mix, String system, double highestRate, double rate, Trial.OnSchedule run) {
    private static final String HEAD = "| mix | system | highest ops/s | ops/s | p50 ms | p99 ms | p99.9 ms"
            + " | longest ms | flushes | compactions | GC pauses | longest GC pause ms | CPU µs/op | MB above idle"
            + " | driver paused ms |\n|" + "---|".repeat(15) + "\n";

    static String table(List<LatencyRow> rows) {
        return rows.stream().map(LatencyRow::line).collect(Collectors.joining("", HEAD, ""));
    }

    String line() {
        Waits waits = run.waits();
        return "| `" + mix + "` | " + system + " | "
                + numbers(highestRate, rate, waits.millis(50), waits.millis(99), waits.millis(99.9), waits.millis(100))
                + counts(run.flushes(), run.compactions(), run.collectorPauses(), run.longestPauseMillis())
                + numbers(run.cpuMicros(), run.megabytesAboveIdle())
                + counts(waits.driverPausedMillis()).strip() + "\n";
    }

    private static String numbers(double... values) {
        return DoubleStream.of(values)
                .mapToObj(value -> TextTable.number(value) + " | ")
                .collect(Collectors.joining());
    }

    private static String counts(double... values) {
        return DoubleStream.of(values)
                .mapToObj(value -> (Double.isNaN(value) ? "-" : Long.toString(Math.round(value))) + " | ")
                .collect(Collectors.joining());
    }
}
