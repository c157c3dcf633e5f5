package io.ringtail.search.aggregate;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.WorkMeter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How far a cursor has read the {@link RowBatch}es of its plan. Confined to one thread at a time. */
final class RowStream {
    private final List<PipelineStage> stages;

    /** For each stage, how many rows have reached its window. */
    private long[] counts;

    private byte @Nullable [] start = {};
    private long matches;

    /** @param stages of a plan that {@linkplain AggregatePlan#streams streams} */
    RowStream(List<PipelineStage> stages) {
        this.stages = stages;
        counts = new long[stages.size()];
    }

    /** Of the next batch; null if there is none. */
    byte @Nullable [] start() {
        return start;
    }

    /** Of the query, when the last batch was read. */
    long matches() {
        return matches;
    }

    /** Merges the batches of the nodes, and runs the other stages. A failure leaves the stream where it was. */
    List<AggregateRow> advance(List<byte[]> parts, Allowance allowance) {
        WorkMeter meter = new WorkMeter(allowance);
        RowBudget budget = new RowBudget(allowance, meter);
        RowBatch batch =
                new RowBatch((TopRows.Window) stages.getFirst().collector(), Objects.requireNonNull(start), budget);
        matches = AggregatePlan.merge(parts, batch, budget);
        List<AggregateRow> rows = batch.finish();
        byte[] next = batch.nextStart();
        long[] reached = counts.clone();
        for (int i = 0; i < stages.size(); i++) {
            PipelineStage stage = stages.get(i);
            if (i > 0) {
                rows = AggregatePlan.run(
                        new PipelineStage(stage.steps(), TopRows.Window.ALL, false), rows, budget, meter);
            }
            TopRows.Window window = (TopRows.Window) stage.collector();
            long from = window.offset() - counts[i];
            long to = window.count() == Integer.MAX_VALUE ? Long.MAX_VALUE : from + window.count();
            reached[i] += rows.size();
            next = rows.size() >= to ? null : next;
            rows = rows.subList(Math.clamp(from, 0, rows.size()), Math.clamp(to, 0, rows.size()));
        }
        counts = reached;
        start = next;
        return rows;
    }
}
