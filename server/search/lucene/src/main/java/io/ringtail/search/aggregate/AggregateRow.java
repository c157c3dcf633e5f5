package io.ringtail.search.aggregate;

import io.ringtail.search.answer.AnswerReader;
import io.ringtail.search.answer.AnswerWriter;
import io.ringtail.search.expression.Datum;
import java.util.Arrays;

/**
 * One row of a pipeline: a value for each column, and a position. The position breaks all ties, so that a result does
 * not depend on which node had a row. The position of a document is the time of its last write and then its id. Behind
 * a GROUPBY, SORTBY or LIMIT, the position is the index in the output of that step. Confined to one thread at a time.
 */
final class AggregateRow {
    static final byte[] NO_ID = new byte[0];
    static final int COLUMNS_MAX = 4096;
    private static final int OVERHEAD_BYTES = 96;

    /** Unsigned. */
    private final long sequence;

    private final byte[] id;
    private Datum[] values;

    AggregateRow(long sequence, byte[] id, Datum[] values) {
        this.sequence = sequence;
        this.id = id;
        this.values = values;
    }

    static Datum[] missing(int width) {
        Datum[] values = new Datum[width];
        Arrays.fill(values, Datum.Absent.MISSING);
        return values;
    }

    static int comparePositions(AggregateRow left, AggregateRow right) {
        int order = Long.compareUnsigned(left.sequence, right.sequence);
        return order != 0 ? order : Arrays.compareUnsigned(left.id, right.id);
    }

    long sequence() {
        return sequence;
    }

    byte[] id() {
        return id;
    }

    /** The array may end before the last column. */
    Datum[] values() {
        return values;
    }

    Datum get(int column) {
        return column < values.length ? values[column] : Datum.Absent.MISSING;
    }

    void set(int column, Datum value) {
        if (column >= values.length) {
            Datum[] wider = missing(column + 1);
            System.arraycopy(values, 0, wider, 0, values.length);
            values = wider;
        }
        values[column] = value;
    }

    /** A row of other values at the same position. */
    AggregateRow with(Datum[] others) {
        return new AggregateRow(sequence, id, others);
    }

    long heapBytes() {
        long bytes = OVERHEAD_BYTES + (long) id.length;
        for (Datum value : values) {
            bytes += value.heapBytes();
        }
        return bytes;
    }

    void write(AnswerWriter out) {
        out.integer(sequence);
        out.packed(id);
        out.data(Arrays.asList(values));
    }

    static AggregateRow read(AnswerReader in) {
        long sequence = in.integer();
        byte[] id = in.packed();
        int width = in.size();
        in.require(width <= COLUMNS_MAX);
        return new AggregateRow(sequence, id, in.data(width).toArray(Datum[]::new));
    }
}
