package io.ringtail.search.aggregate;

import io.ringtail.search.expression.Datum;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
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
        public void write(PartialWriter out) {
            out.count(values.size());
            values.forEach(out::datum);
        }

        @Override
        public void merge(PartialReader in) {
            for (int left = in.size(); left > 0; left--) {
                include(in.datum());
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
    static final class FirstValue implements MergeableState<Datum> {
        private static final TopRows.Window ASCENDING =
                new TopRows.Window(List.of(new TopRows.SortKey(1, false)), 0, 1);
        private static final TopRows.Window DESCENDING =
                new TopRows.Window(List.of(new TopRows.SortKey(1, true)), 0, 1);

        private final int column;
        private final TopRows.@Nullable SortKey by;
        private final TopRows top;

        FirstValue(int column, TopRows.@Nullable SortKey by, RowBudget budget) {
            this.column = column;
            this.by = by;
            top = new TopRows(by != null && by.isDescending() ? DESCENDING : ASCENDING, budget);
        }

        @Override
        public void add(AggregateRow row) {
            top.add(row.with(new Datum[] {row.get(column), by == null ? Datum.Absent.MISSING : row.get(by.column())}));
        }

        @Override
        public void write(PartialWriter out) {
            top.write(out);
        }

        @Override
        public void merge(PartialReader in) {
            top.merge(in);
        }

        @Override
        public Datum finish() {
            List<AggregateRow> first = top.finish();
            return first.isEmpty() || first.getFirst().get(0) instanceof Datum.Absent
                    ? Datum.Absent.NULL
                    : first.getFirst().get(0);
        }
    }

    /**
     * RANDOM_SAMPLE: each value draws a random position, and the first positions win. Unlike reservoirs, these merge.
     */
    static final class RandomSample implements MergeableState<Datum> {
        private final int column;
        private final TopRows top;

        RandomSample(int column, int size, RowBudget budget) {
            this.column = column;
            top = new TopRows(new TopRows.Window(List.of(), 0, size), budget);
        }

        @Override
        public void add(AggregateRow row) {
            Datum value = row.get(column);
            if (!(value instanceof Datum.Absent)) {
                top.add(new AggregateRow(
                        ThreadLocalRandom.current().nextLong(), AggregateRow.NO_ID, new Datum[] {value}));
            }
        }

        @Override
        public void write(PartialWriter out) {
            top.write(out);
        }

        @Override
        public void merge(PartialReader in) {
            top.merge(in);
        }

        @Override
        public Datum finish() {
            return new Datum.Items(top.finish().stream().map(row -> row.get(0)).toList());
        }
    }
}
