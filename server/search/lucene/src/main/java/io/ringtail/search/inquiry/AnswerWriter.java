package io.ringtail.search.inquiry;

import io.ringtail.search.error.Allowance;
import io.ringtail.search.error.SearchException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Writes the answer of one node. Numbers are big endian, and bytes follow their size as an int. The buffer is counted
 * in the allowance. Confined to the thread that runs the request.
 */
final class AnswerWriter {
    private static final int BYTES_MAX = 512 << 20;
    private static final int FIRST_CAPACITY = 2048;

    private final Allowance allowance;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    AnswerWriter(Allowance allowance) {
        this.allowance = allowance;
    }

    void flag(boolean value) {
        room(1).put((byte) (value ? 1 : 0));
    }

    void count(int value) {
        room(Integer.BYTES).putInt(value);
    }

    void integer(long value) {
        room(Long.BYTES).putLong(value);
    }

    void number(double value) {
        room(Double.BYTES).putDouble(value);
    }

    void bytes(byte[] value) {
        count(value.length);
        room(value.length).put(value);
    }

    /** A flag, and the bytes if there are any. */
    void optional(byte @Nullable [] value) {
        flag(value != null);
        if (value != null) {
            bytes(value);
        }
    }

    /** Forgets what was written. */
    void clear() {
        buffer.clear();
    }

    /** The last call. Only the returned bytes stay counted. */
    byte[] finish() {
        allowance.take(buffer.position());
        byte[] answer = Arrays.copyOf(buffer.array(), buffer.position());
        allowance.take(-buffer.capacity());
        return answer;
    }

    private ByteBuffer room(int bytes) {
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
