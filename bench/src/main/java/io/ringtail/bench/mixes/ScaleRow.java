package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What a mix has cost on one cluster of processes. Immutable. */
record ScaleRow(String system, String mix, ClientMode mode, int pipeline, int nodes, ScaleTrial.Cost cost) {
    /** Operations a second if each process had a core, and the busiest one set the limit. */
    double estimatedRate() {
        return 1e6 / cost.busiestCpuMicros();
    }

    /** @param rounds each has the same rows in the same order */
    static List<ScaleRow> medians(List<List<ScaleRow>> rounds) {
        return IntStream.range(0, rounds.getFirst().size())
                .mapToObj(index -> rounds.stream()
                        .map(round -> round.get(index))
                        .sorted(Comparator.comparingDouble(row -> row.cost.cpuMicros()))
                        .toList()
                        .get(rounds.size() / 2))
                .toList();
    }

    /** @param rows the smaller clusters first */
    static TextTable table(List<ScaleRow> rows) {
        TextTable table = new TextTable()
                .row(
                        "system",
                        "mix",
                        "clients",
                        "pipeline",
                        "nodes",
                        "CPU µs/op",
                        "to the smallest",
                        "compiling",
                        "estimate with a core each, ops/s");
        Map<List<Object>, Double> smallest = new HashMap<>();
        for (ScaleRow row : rows) {
            double micros = row.cost.cpuMicros();
            double first = smallest.computeIfAbsent(List.of(row.system, row.mix, row.mode, row.pipeline), _ -> micros);
            table.row(
                    row.system,
                    row.mix,
                    row.mode.title(),
                    row.pipeline,
                    row.nodes,
                    micros,
                    micros / first,
                    row.cost.compilingShare(),
                    row.estimatedRate());
        }
        return table;
    }
}
