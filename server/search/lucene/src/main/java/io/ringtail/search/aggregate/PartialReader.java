package io.ringtail.search.aggregate;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads what {@link PartialWriter} has written at another node, and trusts none of it. Confined to the thread that runs
 * the request.
 */
final class PartialReader {
    private final ByteBuffer buffer;
    private final RowBudget budget;

    PartialReader(byte[] bytes, RowBudget budget) {
        this.buffer = ByteBuffer.wrap(bytes);
        this.budget = budget;
    }

    long count() {
        long count = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte next = take(1).get();
            count |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return count;
            }
        }
        throw malformed();
    }

    /** The count of the items that follow. Each of them has a byte at least. */
    int size() {
        long count = count();
        require(count <= buffer.remaining());
        return (int) count;
    }

    double number() {
        return take(Double.BYTES).getDouble();
    }

    /** Arrays within arrays arise only behind a GROUPBY, so no node sends them. */
    Datum datum() {
        byte type = take(1).get();
        if (type != PartialWriter.ITEMS) {
            return scalar(type);
        }
        int size = size();
        // A short element takes more heap than bytes, so the room is checked before the array is built.
        long heapBytes = (long) size * Datum.OVERHEAD_BYTES;
        budget.keep(heapBytes);
        List<Datum> elements = new ArrayList<>(size);
        while (elements.size() < size) {
            elements.add(scalar(take(1).get()));
        }
        budget.keep(-heapBytes);
        return new Datum.Items(elements);
    }

    AggregateRow row() {
        long sequence = take(Long.BYTES).getLong();
        byte[] id = bytes();
        int width = size();
        require(width <= ColumnNames.COLUMNS_MAX);
        Datum[] values = new Datum[width];
        long heapBytes = 0;
        for (int column = 0; column < width; column++) {
            values[column] = datum();
            if (values[column] instanceof Datum.Items items) {
                heapBytes += items.heapBytes();
                budget.keep(items.heapBytes());
            }
        }
        budget.keep(-heapBytes);
        return new AggregateRow(sequence, id, values);
    }

    void requireEnd() {
        require(!buffer.hasRemaining());
    }

    void require(boolean condition) {
        if (!condition) {
            throw malformed();
        }
    }

    private Datum scalar(byte type) {
        return switch (type) {
            case PartialWriter.MISSING -> Datum.Absent.MISSING;
            case PartialWriter.NULL -> Datum.Absent.NULL;
            case PartialWriter.NUMBER -> Datum.of(number());
            case PartialWriter.TEXT -> Datum.of(bytes());
            default -> throw malformed();
        };
    }

    private byte[] bytes() {
        byte[] bytes = new byte[size()];
        take(bytes.length).get(bytes);
        return bytes;
    }

    private ByteBuffer take(int bytes) {
        require(bytes <= buffer.remaining());
        budget.spend(bytes);
        return buffer;
    }

    private SearchException malformed() {
        return new SearchException(
                "ERR a node sent a malformed part of an aggregation, at offset " + buffer.position());
    }
}
