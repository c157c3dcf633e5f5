package io.ringtail.search.aggregate;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.expression.Datum;
import io.ringtail.search.expression.Evaluator;
import io.ringtail.search.expression.ExpressionNode;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stretch of a pipeline: any APPLY and FILTER steps, which see one row at a time, and then one step that must see all
 * rows before it has a result. Immutable.
 *
 * @param collector begins the last step
 * @param setsTotal whether the number of rows that come out is the count at the head of the reply
 */
record PipelineStage(
        List<RowStep> steps, Function<RowBudget, MergeableState<List<AggregateRow>>> collector, boolean setsTotal) {
    /** @param column that an APPLY writes, or {@link #FILTER} */
    record RowStep(ExpressionNode expression, int column) {
        static final int FILTER = -1;
    }

    /** @param batchStart null unless the state is to be a batch of a cursor */
    MergeableState<List<AggregateRow>> begin(byte @Nullable [] batchStart, RowBudget budget) {
        return batchStart == null
                ? collector.apply(budget)
                : new RowBatch((TopRows.Window) collector, batchStart, budget);
    }

    List<AggregateRow> run(List<AggregateRow> input, MergeableState<List<AggregateRow>> state, Allowance allowance) {
        long sequence = 0;
        for (AggregateRow row : input) {
            // The input stays in memory until the stage ends. The copy keeps it from holding what APPLY computes.
            Datum[] copy = row.values().clone();
            feed(new AggregateRow(sequence++, AggregateRow.NO_ID, copy), state, allowance);
        }
        return state.finish();
    }

    /** Runs the steps on a row, and adds the row to the state unless a FILTER drops the row. */
    void feed(AggregateRow row, MergeableState<List<AggregateRow>> state, Allowance allowance) {
        allowance.spend(row.heapBytes());
        Evaluator evaluator = new Evaluator(allowance);
        for (RowStep step : steps) {
            Datum value = evaluator.evaluate(step.expression(), row.values());
            if (step.column() != RowStep.FILTER) {
                row.set(step.column(), value);
            } else if (!value.isTrue()) {
                return;
            }
        }
        state.add(row);
    }
}
