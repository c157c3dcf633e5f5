package io.ringtail.server.changes;

import io.ringtail.engine.record.MemberKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One element of a collection, as {@link ElementsCommand} tells it. Elements are sorted by their keys. Immutable.
 *
 * <pre>
 *   type         key                                         value
 *   set, hash    hash of the name (8) · name                 expiry in ms, or 0 (8) · value
 *   sorted set   1 · hash of the member (4) · member         score (8)
 *   list         position                                    the element
 *   stream       as in its tree, without the kinds 4 and 5   as in its tree; none for a consumer
 *                0 · FF (21)                                 the summary of its tree
 * </pre>
 *
 * @param hash of key and value. The <i>digest</i> of a range is the sum of its hashes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record RangeElement(byte[] key, byte[] value, long hash) {

    public static final int STREAM_SUMMARY_KEY_SIZE = 22;

    /** Reads {@code { size (4) · key · size (4) · value } …}. */
    public static List<RangeElement> decode(byte[] bytes) {
        List<RangeElement> elements = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
            int start = in.position();
            elements.add(new RangeElement(sized(in), sized(in), MemberKeys.hash(bytes, start, in.position() - start)));
        }
        return elements;
    }

    /** Reads {@code size (4) · bytes}. */
    public static byte[] sized(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    public byte[] keyFrom(int offset) {
        return Arrays.copyOfRange(key, offset, key.length);
    }

    public byte[] valueFrom(int offset) {
        return Arrays.copyOfRange(value, offset, value.length);
    }
}
