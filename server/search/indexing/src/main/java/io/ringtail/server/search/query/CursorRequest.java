package io.ringtail.server.search.query;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;

/**
 * {@code FT.CURSOR READ} or {@code DEL}. Immutable.
 *
 * @param count of rows to read; 0 for as many as before
 */
public record CursorRequest(long id, long indexId, boolean deletes, int count, int protocolVersion) {

    String unknownCursor() {
        return deletes ? "Cursor does not exist" : "Cursor not found, id: " + id;
    }

    void write(MessageWriter out) {
        out.writeLong(id)
                .writeLong(indexId)
                .writeBoolean(deletes)
                .writeVarint(count)
                .writeBoolean(protocolVersion == 3);
    }

    static CursorRequest read(MessageReader in) {
        CursorRequest request = new CursorRequest(
                in.readLong(),
                in.readLong(),
                in.readBoolean(),
                in.readVarint(Integer.MAX_VALUE),
                in.readBoolean() ? 3 : 2);
        in.finish();
        return request;
    }
}
