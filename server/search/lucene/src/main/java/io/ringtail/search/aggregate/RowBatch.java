package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.expression.Datum;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The next rows of a cursor: those behind a start, as many as fit a size. A batch that has left rows out has an end,
 * through which it is complete. The merged batch of several nodes has the earliest of their ends, and the next batch
 * starts there. So only the client's node remembers a cursor. Confined to the thread that runs the request.
 */
final class RowBatch implements MergeableState<List<AggregateRow>> {
    static final int BYTES_MAX = 2 << 20;

    private final TopRows.Window window;
    private final RowBudget budget;
    private final TreeSet<AggregateRow> rows;
    private final @Nullable AggregateRow start;
    private @Nullable AggregateRow end;
    private long bytes;

    /** @param start from {@link #nextStart}; empty for the first batch */
    RowBatch(TopRows.Window window, byte[] start, RowBudget budget) {
        this.window = window;
        this.budget = budget;
        this.start = start.length == 0 ? null : AggregateRow.read(new AnswerReader(start, budget.allowance));
        rows = new TreeSet<>(window::compareStably);
    }

    /** Null if the batch has a SORTBY. Otherwise it takes the matches behind this id, by their ids. */
    byte @Nullable [] startId() {
        return !window.keys().isEmpty() ? null : start == null ? AggregateRow.NO_ID : start.id();
    }

    boolean hasEnd() {
        return end != null;
    }

    /** Null if no rows are left. */
    byte @Nullable [] nextStart() {
        if (end == null) {
            return null;
        }
        AnswerWriter out = new AnswerWriter(budget.allowance);
        end.write(out);
        return out.finish();
    }

    @Override
    public boolean drops(AggregateRow row) {
        return (start != null && window.compareStably(row, start) <= 0)
                || (end != null && window.compareStably(row, end) > 0);
    }

    @Override
    public void add(AggregateRow row) {
        if (!drops(row) && rows.add(row)) {
            keep(row.heapBytes());
        }
        while (bytes > BYTES_MAX && rows.size() > 1) {
            keep(-rows.removeLast().heapBytes());
            endAt(rows.last());
        }
    }

    /** Drops the rows behind one. An earlier end stays. */
    void endAt(AggregateRow last) {
        if (!drops(last)) {
            AggregateRow keys = last.with(new Datum[0]);
            window.keys().forEach(key -> keys.set(key.column(), last.get(key.column())));
            end = keys;
        }
        while (!rows.isEmpty() && drops(rows.last())) {
            keep(-rows.removeLast().heapBytes());
        }
    }

    private void keep(long more) {
        budget.keep(more);
        bytes += more;
    }

    @Override
    public void write(AnswerWriter out) {
        out.flag(end != null);
        if (end != null) {
            end.write(out);
        }
        out.varint(rows.size());
        rows.forEach(row -> row.write(out));
    }

    @Override
    public void merge(AnswerReader in) {
        if (in.flag()) {
            endAt(AggregateRow.read(in));
        }
        for (int left = in.size(); left > 0; left--) {
            add(AggregateRow.read(in));
        }
    }

    /** A batch that has all rows is in the order of an aggregation without a cursor. */
    @Override
    public List<AggregateRow> finish() {
        return start == null && end == null ? rows.stream().sorted(window).toList() : List.copyOf(rows);
    }
}
