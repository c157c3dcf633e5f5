package io.ringtail.cluster.leader;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;

/**
 * Walks the changes of a {@link LogEntry}. Reusable; confined to its thread.
 *
 * <pre>change = 0 · key · record | 1 · key · patch | 2 · database (1) · HLC (8)</pre>
 */
final class ChangeCursor {

    static final int RECORD = 0;
    static final int PATCH = 1;
    static final int CLEAR = 2;

    final Key key = new Key();
    final Record record = new Record();
    final ValuePatch patch = new ValuePatch();
    int kind;
    int database;
    long clearedHlc;

    private final MessageReader in = new MessageReader();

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
        in.readKey(key);
        if (kind == RECORD) {
            in.readRecord(record);
        } else {
            in.readPatch(patch);
        }
        return true;
    }

    int remainingBytes() {
        return in.remaining();
    }

    /** In place of a walk; false when the first change is no record. */
    boolean readFirstKey(Key into) {
        boolean isRecord = in.remaining() > 0 && in.readByte() == RECORD;
        if (isRecord) {
            in.readKey(into);
        }
        return isRecord;
    }
}
