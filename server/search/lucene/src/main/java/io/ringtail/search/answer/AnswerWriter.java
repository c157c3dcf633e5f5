package io.ringtail.search.answer;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import io.ringtail.search.expression.Datum;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Writes the answer of one node. Numbers are big endian, and bytes follow their size as an int. The buffer is counted
 * in the allowance. Confined to the thread that runs the request.
 *
 * <p>The many small values of aggregations have a denser form:
 *
 * <pre>
 * varint = unsigned LEB128 of at most 63 bits
 * packed = varint, and that many bytes
 * datum  = 0 (missing) | 1 (null) | 2 number | 3 packed | 4 data
 * data   = varint datum...
 * </pre>
 */
public final class AnswerWriter {
    static final byte MISSING = 0;
    static final byte NULL = 1;
    static final byte NUMBER = 2;
    static final byte TEXT = 3;
    static final byte ITEMS = 4;

    private static final int BYTES_MAX = 512 << 20;
    private static final int FIRST_CAPACITY = 2048;

    private final Allowance allowance;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    public AnswerWriter(Allowance allowance) {
        this.allowance = allowance;
    }

    public void flag(boolean value) {
        room(1).put((byte) (value ? 1 : 0));
    }

    public void count(int value) {
        room(Integer.BYTES).putInt(value);
    }

    public void integer(long value) {
        room(Long.BYTES).putLong(value);
    }

    public void number(double value) {
        room(Double.BYTES).putDouble(value);
    }

    public void bytes(byte[] value) {
        count(value.length);
        room(value.length).put(value);
    }

    /** A flag, and the bytes if there are any. */
    public void optional(byte @Nullable [] value) {
        flag(value != null);
        if (value != null) {
            bytes(value);
        }
    }

    public void varint(long value) {
        long rest = value;
        while (rest >= 0x80) {
            room(1).put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        room(1).put((byte) rest);
    }

    public void packed(byte[] value) {
        varint(value.length);
        room(value.length).put(value);
    }

    public void data(Collection<Datum> values) {
        varint(values.size());
        for (Datum value : values) {
            switch (value) {
                case Datum.Absent absent -> room(1).put(absent == Datum.Absent.MISSING ? MISSING : NULL);
                case Datum.Numeric number -> room(1 + Double.BYTES).put(NUMBER).putDouble(number.value());
                case Datum.Text text -> {
                    room(1).put(TEXT);
                    packed(text.bytes());
                }
                case Datum.Items items -> {
                    room(1).put(ITEMS);
                    data(items.elements());
                }
            }
        }
    }

    /** Forgets what was written. */
    public void clear() {
        buffer.clear();
    }

    /** The last call. Only the returned bytes stay counted. */
    public byte[] finish() {
        allowance.take(buffer.position());
        byte[] answer = Arrays.copyOf(buffer.array(), buffer.position());
        allowance.take(-buffer.capacity());
        return answer;
    }

    private ByteBuffer room(int bytes) {
        allowance.spend(bytes);
        if (bytes > buffer.remaining()) {
            long needed = (long) buffer.position() + bytes;
            if (needed > BYTES_MAX) {
                throw new SearchException("The rows of one node may have at most " + BYTES_MAX + " bytes");
            }
            int capacity = (int) Math.clamp(Math.max(FIRST_CAPACITY, 2L * buffer.capacity()), needed, BYTES_MAX);
            allowance.take(capacity - buffer.capacity());
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }
}
