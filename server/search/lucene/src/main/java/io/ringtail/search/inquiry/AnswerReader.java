package io.ringtail.search.inquiry;

import io.ringtail.search.error.SearchException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link AnswerWriter} has written at another node, and trusts none of it. Confined to the thread that runs
 * the request.
 */
final class AnswerReader {
    /** No index has more documents, so the sum of the counts of all nodes cannot overflow. */
    private static final long TOTAL_MAX = 1L << 48;

    private final ByteBuffer buffer;

    AnswerReader(byte[] answer) {
        buffer = ByteBuffer.wrap(answer);
    }

    boolean flag() {
        byte flag = take(1).get();
        require(flag == 0 || flag == 1);
        return flag == 1;
    }

    /** The count of the items that follow. Each of them has a byte at least. */
    int count() {
        int count = take(Integer.BYTES).getInt();
        require(count >= 0 && count <= buffer.remaining());
        return count;
    }

    long integer() {
        return take(Long.BYTES).getLong();
    }

    /** A count of documents or of bytes. */
    long total() {
        long total = integer();
        require(total >= 0 && total <= TOTAL_MAX);
        return total;
    }

    double number() {
        return take(Double.BYTES).getDouble();
    }

    byte[] bytes() {
        byte[] bytes = new byte[count()];
        buffer.get(bytes);
        return bytes;
    }

    /** The same without a copy. */
    ByteBuffer slice() {
        int size = count();
        ByteBuffer slice = buffer.slice(buffer.position(), size);
        buffer.position(buffer.position() + size);
        return slice;
    }

    byte @Nullable [] optional() {
        return flag() ? bytes() : null;
    }

    void requireEnd() {
        require(!buffer.hasRemaining());
    }

    void require(boolean condition) {
        if (!condition) {
            throw new SearchException("ERR a node sent a malformed answer to a search, at offset " + buffer.position());
        }
    }

    private ByteBuffer take(int bytes) {
        require(bytes <= buffer.remaining());
        return buffer;
    }
}
