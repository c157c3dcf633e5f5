package io.ringtail.cluster.leader;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;

/**
 * Walks the changes of a {@link LogEntry}. Reusable; confined to its thread.
 *
 * <pre>change = 0 · key · record | 1 · key · patch | 2 · database (1) · HLC (8)</pre>
 *
 * <p>An entry may have {@link #CHUNKS} in place of its changes. Those are not walked here: see {@link LogEntry#chunks}.
 */
final class ChangeCursor {

    static final int RECORD = 0;
    static final int PATCH = 1;
    static final int CLEAR = 2;
    static final int CHUNKS = 3;

    private static final byte[] NOTHING = {};

    final Key key = new Key();
    final Record record = new Record();
    final ValuePatch patch = new ValuePatch();
    int kind;
    long token;
    /** In the body. */
    int keyOffset;

    int database;
    long clearedHlc;

    private final MessageReader in = new MessageReader();
    private int recordSize;

    ChangeCursor of(LogEntry entry) {
        in.wrap(entry.body, entry.changesOffset(), entry.end - entry.changesOffset());
        return this;
    }

    boolean next() {
        if (in.remaining() == 0) {
            return false;
        }
        kind = in.readVarint(CLEAR);
        if (kind == CLEAR) {
            database = in.readByte();
            clearedHlc = in.readLong();
            return true;
        }
        keyOffset = in.skip(0);
        token = in.readKey(key).token();
        if (kind == RECORD) {
            in.readRecord(record);
        } else {
            in.readPatch(patch);
        }
        return true;
    }

    /** {@link #next} for kind and token alone, in an entry of this node, which needs no check. */
    boolean nextToken() {
        if (in.remaining() == 0 || in.array()[in.skip(0)] != RECORD) {
            return next();
        }
        kind = in.readByte();
        keyOffset = in.skip(0);
        token = Key.token(in.array(), in.skip(in.readVarint(Integer.MAX_VALUE)));
        recordSize = in.readVarint(Integer.MAX_VALUE);
        int ignored = in.skip(recordSize);
        return true;
    }

    /** After {@link #nextToken}: whether the change is the header of a collection. */
    boolean isHeader() {
        return kind == RECORD && recordSize > 0 && in.array()[in.skip(0) - recordSize] >= Record.KIND_COLLECTION;
    }

    int remainingBytes() {
        return in.remaining();
    }

    /** Lets go of the body, which may be large. */
    void release() {
        in.wrap(NOTHING, 0, 0);
        record.clear();
    }
}
