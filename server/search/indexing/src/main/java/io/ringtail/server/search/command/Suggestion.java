package io.ringtail.server.search.command;

import io.ringtail.search.text.LowerCase;
import io.ringtail.server.command.CommandException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * One entry of a list of suggestions. Immutable.
 *
 * <pre>
 * member = text in lower case · 0 · text · 0 · weight (4) · payload
 * </pre>
 *
 * @param payload empty if it has none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Suggestion(byte[] text, float weight, byte[] payload) {
    /** What the members of a text begin with, whatever their weights. */
    static byte[] startOf(byte[] text) {
        byte[] folded = LowerCase.of(text);
        return ByteBuffer.allocate(folded.length + text.length + 2)
                .put(folded)
                .put((byte) 0)
                .put(text)
                .array();
    }

    /** The offset of the first zero byte from an offset on, or the size of the bytes. */
    static int endOfText(byte[] bytes, int from) {
        int end = from;
        while (end < bytes.length && bytes[end] != 0) {
            end++;
        }
        return end;
    }

    static Suggestion of(byte[] member) {
        int from = endOfText(member, 0) + 1;
        int to = endOfText(member, from);
        int payload = to + 1 + Float.BYTES;
        if (payload > member.length) {
            throw CommandException.WRONG_TYPE;
        }
        return new Suggestion(
                Arrays.copyOfRange(member, from, to),
                ByteBuffer.wrap(member).getFloat(to + 1),
                Arrays.copyOfRange(member, payload, member.length));
    }

    byte[] member() {
        byte[] start = startOf(text);
        return ByteBuffer.allocate(start.length + Float.BYTES + payload.length)
                .put(start)
                .putFloat(weight)
                .put(payload)
                .array();
    }
}
