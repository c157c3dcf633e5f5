package io.ringtail.search.answer;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link AnswerWriter} has written at another node, and trusts none of it. Confined to the thread that runs
 * the request.
 */
public final class AnswerReader {
    /** No index has more documents, so the sum of the counts of all nodes cannot overflow. */
    private static final long TOTAL_MAX = 1L << 48;

    private final ByteBuffer buffer;
    private final Allowance allowance;

    public AnswerReader(byte[] answer, Allowance allowance) {
        this.allowance = allowance;
        buffer = ByteBuffer.wrap(answer);
    }

    public boolean flag() {
        byte flag = take(1).get();
        require(flag == 0 || flag == 1);
        return flag == 1;
    }

    /** The count of the items that follow. Each of them has a byte at least. */
    public int count() {
        int count = take(Integer.BYTES).getInt();
        require(count >= 0 && count <= buffer.remaining());
        return count;
    }

    public long integer() {
        return take(Long.BYTES).getLong();
    }

    /** A count of documents or of bytes. */
    public long total() {
        long total = integer();
        require(total >= 0 && total <= TOTAL_MAX);
        return total;
    }

    public double number() {
        return take(Double.BYTES).getDouble();
    }

    public byte[] bytes() {
        return copy(count());
    }

    /** The same without a copy. */
    public ByteBuffer slice() {
        int size = count();
        ByteBuffer slice = buffer.slice(buffer.position(), size);
        buffer.position(buffer.position() + size);
        return slice;
    }

    public byte @Nullable [] optional() {
        return flag() ? bytes() : null;
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            require(shift < Long.SIZE - 1);
            byte next = take(1).get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /** Like {@link #count}, as a varint. */
    public int size() {
        long count = varint();
        require(count <= buffer.remaining());
        return (int) count;
    }

    public byte[] packed() {
        return copy(size());
    }

    /** The values are counted in the allowance only while they are read. */
    public List<Datum> data(int count) {
        List<Datum> values = data(count, true);
        allowance.take(Datum.OVERHEAD_BYTES - new Datum.Items(values).heapBytes());
        return values;
    }

    /** Arrays within arrays arise only behind a GROUPBY, so no node sends them. */
    private List<Datum> data(int count, boolean mayHaveArrays) {
        List<Datum> values = new ArrayList<>();
        for (int left = count; left > 0; left--) {
            byte type = take(1).get();
            Datum value = switch (type) {
                case AnswerWriter.MISSING -> Datum.Absent.MISSING;
                case AnswerWriter.NULL -> Datum.Absent.NULL;
                case AnswerWriter.NUMBER -> Datum.of(number());
                case AnswerWriter.TEXT -> Datum.of(packed());
                default -> {
                    require(mayHaveArrays && type == AnswerWriter.ITEMS);
                    yield new Datum.Items(data(size(), false));
                }
            };
            // A short value takes more heap than bytes. The elements of an array are counted already.
            allowance.take(value instanceof Datum.Items ? Datum.OVERHEAD_BYTES : value.heapBytes());
            values.add(value);
        }
        return values;
    }

    public void requireEnd() {
        require(!buffer.hasRemaining());
    }

    public void require(boolean condition) {
        if (!condition) {
            throw new SearchException("ERR a node sent a malformed answer to a search, at offset " + buffer.position());
        }
    }

    private byte[] copy(int size) {
        byte[] bytes = new byte[size];
        take(size).get(bytes);
        return bytes;
    }

    private ByteBuffer take(int bytes) {
        require(bytes <= buffer.remaining());
        allowance.spend(bytes);
        return buffer;
    }
}
