package io.ringtail.server.search.query;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.protocol.ReplyWriter;
import org.jspecify.annotations.Nullable;

/**
 * {@code FT.CURSOR READ} or {@code DEL}. Immutable.
 *
 * @param count of rows to read; 0 for as many as before
 */
public record CursorRequest(long id, long indexId, boolean deletes, int count, int protocolVersion) {
    /** Null if the cursor is not among these. */
    byte @Nullable [] runOn(Cursors cursors) {
        ReplyWriter out = new ReplyWriter();
        out.protocolVersion(protocolVersion);
        if (deletes) {
            out.ok();
        }
        return (deletes ? cursors.delete(id, indexId) : cursors.read(id, indexId, count, out)) ? out.takeBytes() : null;
    }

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
