package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.expression.Datum;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The states of the reducers that keep values of any type. Confined to the thread that runs the request. */
final class ValueReducers {
    private ValueReducers() {}

    enum Outcome {
        /** COUNT_DISTINCT, for which an array is one value. */
        COUNT,
        /** TOLIST, which takes the elements of an array. */
        LIST
    }

    /** The distinct values of a group, in their order. */
    static final class DistinctValues implements MergeableState<Datum> {
        private static final int ENTRY_BYTES = 48;

        private final int column;
        private final Outcome outcome;
        private final RowBudget budget;
        private final TreeSet<Datum> values = new TreeSet<>(Datum::compare);

        DistinctValues(int column, Outcome outcome, RowBudget budget) {
            this.column = column;
            this.outcome = outcome;
            this.budget = budget;
        }

        @Override
        public void add(AggregateRow row) {
            if (outcome == Outcome.LIST) {
                row.get(column).spread().forEach(this::include);
            } else {
                include(row.get(column));
            }
        }

        @Override
        public void write(AnswerWriter out) {
            out.data(values);
        }

        @Override
        public void merge(AnswerReader in) {
            for (int left = in.size(); left > 0; left--) {
                include(in.data(1).getFirst());
            }
        }

        private void include(Datum value) {
            if (!(value instanceof Datum.Absent) && values.add(value)) {
                budget.keep(ENTRY_BYTES + value.heapBytes());
            }
        }

        @Override
        public Datum finish() {
            return outcome == Outcome.LIST ? new Datum.Items(List.copyOf(values)) : Datum.of(values.size());
        }
    }

    /** FIRST_VALUE: the top row of a group, cut down to the value and the property that BY names. */
    static Reducer firstValue(int column, TopRows.@Nullable SortKey by) {
        TopRows.SortKey key = new TopRows.SortKey(1, by != null && by.isDescending());
        TopRows.Window window = new TopRows.Window(List.of(key), 0, 1);
        return budget -> new TopValues(
                new TopRows(window, budget),
                row -> row.with(
                        new Datum[] {row.get(column), by == null ? Datum.Absent.MISSING : row.get(by.column())}),
                top -> top.isEmpty() || top.getFirst() instanceof Datum.Absent ? Datum.Absent.NULL : top.getFirst());
    }

    /**
     * RANDOM_SAMPLE: each value draws a random position, and the first positions win. Unlike reservoirs, these merge.
     */
    static Reducer randomSample(int column, int size) {
        Function<AggregateRow, @Nullable AggregateRow> draw = row -> {
            Datum[] value = {row.get(column)};
            long position = ThreadLocalRandom.current().nextLong();
            return value[0] instanceof Datum.Absent ? null : new AggregateRow(position, AggregateRow.NO_ID, value);
        };
        TopRows.Window window = new TopRows.Window(List.of(), 0, size);
        return budget -> new TopValues(new TopRows(window, budget), draw, Datum.Items::new);
    }

    /** @param entry what competes in the place of a row, with the value in its first column; null skips the row */
    private record TopValues(
            TopRows top, Function<AggregateRow, @Nullable AggregateRow> entry, Function<List<Datum>, Datum> result)
            implements MergeableState<Datum> {
        @Override
        public void add(AggregateRow row) {
            if (entry.apply(row) instanceof AggregateRow competing) {
                top.add(competing);
            }
        }

        @Override
        public void write(AnswerWriter out) {
            top.write(out);
        }

        @Override
        public void merge(AnswerReader in) {
            top.merge(in);
        }

        @Override
        public Datum finish() {
            return result.apply(top.finish().stream().map(row -> row.get(0)).toList());
        }
    }
}
