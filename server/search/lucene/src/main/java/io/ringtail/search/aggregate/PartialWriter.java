package io.ringtail.search.aggregate;

import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the bytes that one node sends for an aggregation. Confined to the thread that runs the request.
 *
 * <pre>
 * count  = unsigned LEB128 of at most 63 bits
 * number = IEEE 754 double, big endian
 * bytes  = count, and that many bytes
 * datum  = 0 (missing) | 1 (null) | 2 number | 3 bytes | 4 count datum...
 * row    = sequence (8 bytes, big endian), id as bytes, count datum...
 * </pre>
 */
final class PartialWriter {
    static final byte MISSING = 0;
    static final byte NULL = 1;
    static final byte NUMBER = 2;
    static final byte TEXT = 3;
    static final byte ITEMS = 4;

    private static final int BYTES_MAX = 512 << 20;

    private final RowBudget budget;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    PartialWriter(RowBudget budget) {
        this.budget = budget;
    }

    void count(long count) {
        long rest = count;
        while (rest >= 0x80) {
            room(1).put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        room(1).put((byte) rest);
    }

    void number(double number) {
        room(Double.BYTES).putDouble(number);
    }

    void datum(Datum value) {
        switch (value) {
            case Datum.Absent absent -> room(1).put(absent == Datum.Absent.MISSING ? MISSING : NULL);
            case Datum.Numeric number -> {
                room(1).put(NUMBER);
                number(number.value());
            }
            case Datum.Text text -> {
                room(1).put(TEXT);
                bytes(text.bytes());
            }
            case Datum.Items items -> {
                room(1).put(ITEMS);
                data(items.elements());
            }
        }
    }

    void row(AggregateRow row) {
        room(Long.BYTES).putLong(row.sequence());
        bytes(row.id());
        data(Arrays.asList(row.values()));
    }

    /** The caller counts the memory of the copy. */
    byte[] toBytes() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    int size() {
        return buffer.position();
    }

    private void data(List<Datum> values) {
        count(values.size());
        values.forEach(this::datum);
    }

    private void bytes(byte[] bytes) {
        count(bytes.length);
        room(bytes.length).put(bytes);
    }

    private ByteBuffer room(int bytes) {
        budget.spend(bytes);
        if (bytes > buffer.remaining()) {
            long needed = (long) buffer.position() + bytes;
            if (needed > BYTES_MAX) {
                throw new SearchException("The rows of one node may have at most " + BYTES_MAX + " bytes");
            }
            int capacity = (int) Math.min(BYTES_MAX, Math.max(needed, 2L * buffer.capacity() + 256));
            budget.keep((long) capacity - buffer.capacity());
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }
}
