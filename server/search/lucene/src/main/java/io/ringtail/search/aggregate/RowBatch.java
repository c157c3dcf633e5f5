package io.ringtail.search.aggregate;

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
        this.start = start.length == 0 ? null : new PartialReader(start, budget).row();
        rows = new TreeSet<>(window::compareStably);
    }

    byte[] startId() {
        return start == null ? AggregateRow.NO_ID : start.id();
    }

    boolean hasEnd() {
        return end != null;
    }

    /** Null if no rows are left. */
    byte @Nullable [] nextStart() {
        if (end == null) {
            return null;
        }
        PartialWriter out = new PartialWriter(budget);
        out.row(end);
        return out.toBytes();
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
    public void write(PartialWriter out) {
        out.count(end == null ? 0 : 1);
        if (end != null) {
            out.row(end);
        }
        out.count(rows.size());
        rows.forEach(out::row);
    }

    @Override
    public void merge(PartialReader in) {
        if (in.count() > 0) {
            endAt(in.row());
        }
        for (int left = in.size(); left > 0; left--) {
            add(in.row());
        }
    }

    /** A batch that has all rows is in the order of an aggregation without a cursor. */
    @Override
    public List<AggregateRow> finish() {
        return start == null && end == null ? rows.stream().sorted(window).toList() : List.copyOf(rows);
    }
}
