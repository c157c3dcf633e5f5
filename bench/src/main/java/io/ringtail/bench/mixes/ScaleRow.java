package io.ringtail.bench.mixes;

import io.ringtail.bench.TextTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a mix has cost on one cluster of processes. Immutable. */
record ScaleRow(String system, String mix, ClientMode mode, int pipeline, int nodes, ScaleTrial.Cost cost) {
    /** Operations a second if each process had a core, and the busiest one set the limit. */
    double estimatedRate() {
        return 1e6 / cost.busiestCpuMicros();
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
