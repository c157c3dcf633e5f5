package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.expression.Datum;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;

/**
 * SORTBY and LIMIT: keeps the first rows of an order in a heap whose root is the last of them. So the memory grows with
 * the limit and not with the input. Confined to the thread that runs the request.
 */
final class TopRows implements MergeableState<List<AggregateRow>> {
    record SortKey(int column, boolean isDescending) {}

    /** Which rows are wanted. Rows whose keys are equal are in the order of their positions. */
    record Window(List<SortKey> keys, int offset, int count)
            implements Comparator<AggregateRow>, Function<RowBudget, MergeableState<List<AggregateRow>>> {
        static final Window ALL = new Window(List.of(), 0, Integer.MAX_VALUE);

        @Override
        public MergeableState<List<AggregateRow>> apply(RowBudget budget) {
            return new TopRows(this, budget);
        }

        @Override
        public int compare(AggregateRow left, AggregateRow right) {
            int order = compareKeys(left, right);
            return order != 0 ? order : AggregateRow.comparePositions(left, right);
        }

        /** Ties go by the id, so a write moves a row only if it changes a sort key. */
        int compareStably(AggregateRow left, AggregateRow right) {
            int order = compareKeys(left, right);
            return order != 0 ? order : Arrays.compareUnsigned(left.id(), right.id());
        }

        private int compareKeys(AggregateRow left, AggregateRow right) {
            for (SortKey key : keys) {
                Datum a = left.get(key.column());
                Datum b = right.get(key.column());
                // Absent values come last in both directions.
                boolean isReversed = key.isDescending() && !(a instanceof Datum.Absent) && !(b instanceof Datum.Absent);
                int order = isReversed ? Datum.compare(b, a) : Datum.compare(a, b);
                if (order != 0) {
                    return order;
                }
            }
            return 0;
        }
    }

    private final Window window;
    private final long capacity;
    private final RowBudget budget;
    private final PriorityQueue<AggregateRow> heap;

    TopRows(Window window, RowBudget budget) {
        this.window = window;
        this.budget = budget;
        capacity = window.count() == 0 ? 0 : (long) window.offset() + window.count();
        heap = new PriorityQueue<>(1, window.reversed());
    }

    /** Whether a row with this sequence would be dropped, whatever its values are. */
    boolean excludes(long sequence) {
        return capacity == 0
                || (window.keys().isEmpty()
                        && heap.size() == capacity
                        && Long.compareUnsigned(sequence, heap.element().sequence()) > 0);
    }

    @Override
    public boolean drops(AggregateRow row) {
        return heap.size() == capacity && (capacity == 0 || window.compare(row, heap.element()) >= 0);
    }

    @Override
    public void add(AggregateRow row) {
        if (drops(row)) {
            return;
        }
        if (heap.size() == capacity) {
            budget.keep(-heap.remove().heapBytes());
        }
        budget.keep(row.heapBytes());
        heap.add(row);
    }

    @Override
    public void write(AnswerWriter out) {
        out.varint(heap.size());
        heap.forEach(row -> row.write(out));
    }

    @Override
    public void merge(AnswerReader in) {
        for (int left = in.size(); left > 0; left--) {
            add(AggregateRow.read(in));
        }
    }

    @Override
    public List<AggregateRow> finish() {
        List<AggregateRow> lastToFirst = new ArrayList<>();
        while (heap.size() > window.offset()) {
            AggregateRow row = heap.remove();
            budget.spend(row.heapBytes());
            lastToFirst.add(row);
        }
        return lastToFirst.reversed();
    }
}
