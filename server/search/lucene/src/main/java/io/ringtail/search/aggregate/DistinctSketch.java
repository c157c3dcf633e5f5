package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.expression.Datum;
import java.util.TreeSet;

/**
 * COUNT_DISTINCTISH by the k smallest hashes (Bar-Yossef and others, "Counting distinct elements in a data stream").
 * The count is exact below k values, and has a standard error of 3 % from there on. A HyperLogLog would be smaller for
 * a large group, but larger and inexact for a small one. Confined to the thread that runs the request.
 */
final class DistinctSketch implements MergeableState<Datum> {
    private static final int HASHES_MAX = 1024;
    private static final int ENTRY_BYTES = 64;

    private final int column;
    private final RowBudget budget;

    /** The hashes are not negative. */
    private final TreeSet<Long> smallest = new TreeSet<>();

    DistinctSketch(int column, RowBudget budget) {
        this.column = column;
        this.budget = budget;
    }

    @Override
    public void add(AggregateRow row) {
        Datum value = row.get(column);
        if (!(value instanceof Datum.Absent)) {
            include(hash(value) >>> 1);
        }
    }

    @Override
    public void write(AnswerWriter out) {
        out.varint(smallest.size());
        smallest.forEach(out::varint);
    }

    @Override
    public void merge(AnswerReader in) {
        for (int left = in.size(); left > 0; left--) {
            include(in.varint());
        }
    }

    @Override
    public Datum finish() {
        return Datum.of(
                smallest.size() < HASHES_MAX
                        ? smallest.size()
                        : Math.rint((HASHES_MAX - 1) * 0x1p63 / smallest.last()));
    }

    private void include(long hash) {
        if (smallest.size() < HASHES_MAX) {
            if (smallest.add(hash)) {
                budget.keep(ENTRY_BYTES);
            }
        } else if (hash < smallest.last() && smallest.add(hash)) {
            smallest.pollLast();
        }
    }

    /** The hashes travel between nodes, so this function is part of the node protocol. */
    private static long hash(Datum value) {
        long hash = 0;
        switch (value) {
            case Datum.Absent _ -> {}
            // Adding zero turns a negative zero into a positive one.
            case Datum.Numeric number -> hash = mix(mix(1) ^ Double.doubleToLongBits(number.value() + 0.0));
            case Datum.Text text -> {
                hash = mix(2);
                for (byte next : text.bytes()) {
                    hash = mix(hash ^ (next & 0xFF));
                }
            }
            case Datum.Items items -> {
                hash = mix(3);
                for (Datum element : items.elements()) {
                    hash = mix(hash ^ hash(element));
                }
            }
        }
        return hash;
    }

    /** One step of SplitMix64. */
    private static long mix(long state) {
        long bits = state + 0x9E3779B97F4A7C15L;
        bits = (bits ^ bits >>> 30) * 0xBF58476D1CE4E5B9L;
        bits = (bits ^ bits >>> 27) * 0x94D049BB133111EBL;
        return bits ^ bits >>> 31;
    }
}
