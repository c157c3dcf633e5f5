package io.ringtail.server.search.command;

import io.ringtail.cluster.topology.IndexEntry;
import io.ringtail.search.text.LowerCase;
import io.ringtail.server.command.CommandException;
import java.nio.ByteBuffer;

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
        return IndexEntry.bytes(IndexEntry.text(LowerCase.of(text)) + '\0' + IndexEntry.text(text) + '\0');
    }

    static Suggestion of(byte[] member) {
        String[] parts = IndexEntry.text(member).split("\0", 3);
        if (parts.length < 3 || parts[2].length() < Float.BYTES) {
            throw CommandException.WRONG_TYPE;
        }
        float weight = ByteBuffer.wrap(member).getFloat(member.length - parts[2].length());
        return new Suggestion(IndexEntry.bytes(parts[1]), weight, IndexEntry.bytes(parts[2].substring(Float.BYTES)));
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
