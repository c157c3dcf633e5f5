package io.ringtail.search.aggregate;

import io.ringtail.search.content.Selection;
import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.WorkMeter;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An aggregation that is ready to run. Every node derives the same plan from the same words. Immutable.
 *
 * <p>The pipeline is a list of stages, each of which ends in a GROUPBY or in a window of sorted rows. Each node runs
 * the first stage on its matches, and sends the state of that stage: its groups, or its best rows. The client's node
 * merges the states, and runs the other stages. One node alone takes the same path. With a KNN query the first stage is
 * only the window of the nearest rows, because no step may see a row that a nearer row of another node displaces.
 *
 * @param cursor null unless the request says WITHCURSOR
 */
public record AggregatePlan(
        RowLoader loader,
        List<PipelineStage> stages,
        RowLayout layout,
        @Nullable CursorOptions cursor) {
    /** What must be read of each match. */
    public Selection selection() {
        return loader.selection();
    }

    public boolean needsScores() {
        return loader.needsScores();
    }

    /** The JSON paths that the request names beyond the schema. Their syntax is not checked here. */
    public List<String> paths() {
        return loader.paths();
    }

    /** Begins the part of one node. */
    public PartialAggregation begin(Allowance allowance) {
        return new PartialAggregation(loader, stages.getFirst(), null, allowance);
    }

    /**
     * Whether a cursor can read the rows in batches. Groups, neighbors and a second order need all rows at once. So
     * does an order beside scores, because any write changes all scores.
     */
    public boolean streams() {
        return cursor != null
                && IntStream.range(0, stages.size())
                        .allMatch(i -> !stages.get(i).setsTotal()
                                && stages.get(i).collector() instanceof TopRows.Window window
                                && (window.keys().isEmpty() || (i == 0 && !needsScores())));
    }

    /** Begins the part of one node in a batch of a cursor. */
    public PartialAggregation beginBatch(byte[] start, Allowance allowance) {
        return new PartialAggregation(loader, stages.getFirst(), start, allowance);
    }

    /** Like {@link #combine}, for the parts of the first batch. */
    public AggregateResult stream(List<byte[]> parts, Allowance allowance) {
        RowStream stream = new RowStream(stages);
        List<AggregateRow> rows = stream.advance(parts, allowance);
        return new AggregateResult(layout, rows, stream.matches(), Objects.requireNonNull(cursor), stream);
    }

    /**
     * Merges the parts, and runs the other stages. The rows of the result stay counted in the allowance.
     *
     * @param parts from {@link PartialAggregation#finish} at nodes that have no match in common
     */
    public AggregateResult combine(List<byte[]> parts, Allowance allowance) {
        WorkMeter meter = new WorkMeter(allowance);
        RowBudget budget = new RowBudget(allowance, meter);
        MergeableState<List<AggregateRow>> state = stages.getFirst().collector().apply(budget);
        long total = merge(parts, state, budget);
        List<AggregateRow> rows = state.finish();
        total = stages.getFirst().setsTotal() ? rows.size() : total;
        for (PipelineStage stage : stages.subList(1, stages.size())) {
            RowBudget next = new RowBudget(allowance, meter);
            rows = run(stage, rows, next, meter);
            total = stage.setsTotal() ? rows.size() : total;
            budget.release();
            budget = next;
        }
        return new AggregateResult(layout, rows, total, cursor == null ? CursorOptions.DEFAULT : cursor, null);
    }

    /** Returns the count of matches. */
    static long merge(List<byte[]> parts, MergeableState<?> state, RowBudget budget) {
        long total = 0;
        for (byte[] part : parts) {
            PartialReader in = new PartialReader(part, budget);
            total += in.count();
            in.require(total >= 0);
            state.merge(in);
            in.requireEnd();
        }
        return total;
    }

    static List<AggregateRow> run(PipelineStage stage, List<AggregateRow> input, RowBudget budget, WorkMeter meter) {
        MergeableState<List<AggregateRow>> state = stage.collector().apply(budget);
        long sequence = 0;
        for (AggregateRow row : input) {
            // The input stays in memory until the stage ends. The copy keeps it from holding what APPLY computes.
            stage.feed(
                    new AggregateRow(
                            sequence++, AggregateRow.NO_ID, row.values().clone()),
                    state,
                    meter);
        }
        return state.finish();
    }
}
