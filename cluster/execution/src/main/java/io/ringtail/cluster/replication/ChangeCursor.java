package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePatch;
import java.util.List;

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

    /** The record is decoded, and its values are slices of the body. */
    boolean next() {
        boolean hasNext = nextUpToRecord();
        if (hasNext && kind == RECORD) {
            in.readRecord(record);
        }
        return hasNext;
    }

    /**
     * The record is valid only until the next change.
     *
     * @param isOwn whether this node has made the entry, so that its records need no check
     */
    boolean nextToStore(boolean isOwn) {
        boolean hasNext = nextUpToRecord();
        if (hasNext && kind == RECORD) {
            in.readRecordToStore(record, isOwn);
        }
        return hasNext;
    }

    /** {@link #next} for the key alone, which goes into the caller's. It stops at a change that has no key. */
    boolean nextKey(Key into) {
        int next = in.remaining() == 0 ? CLEAR : in.readVarint(CLEAR);
        if (next == CLEAR) {
            return false;
        }
        in.readKey(into);
        if (next == PATCH) {
            in.readPatch(patch);
        } else {
            int ignored = in.skip(in.readVarint(Integer.MAX_VALUE));
        }
        return true;
    }

    private boolean nextUpToRecord() {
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
        if (kind == PATCH) {
            in.readPatch(patch);
        }
        return true;
    }

    /** {@link #next} for kind and token alone. Key and record are not checked. */
    boolean nextToken() {
        if (in.remaining() == 0 || in.array()[in.skip(0)] != RECORD) {
            return next();
        }
        kind = in.readByte();
        keyOffset = in.skip(0);
        int keySize = in.readVarint(Integer.MAX_VALUE);
        if (keySize < Key.PREFIX_SIZE) {
            throw new MalformedMessageException("a key of " + keySize + " bytes");
        }
        token = Key.token(in.array(), in.skip(keySize));
        recordSize = in.readVarint(Integer.MAX_VALUE);
        int ignored = in.skip(recordSize);
        return true;
    }

    /** The stripes of an entry's keys. A clearing, chunks, and changes that might overflow a memtable take all. */
    long stripesOf(LogEntry entry) {
        long stripes = entry.body.length > Stripes.BYTES_MAX || entry.chunks() != null ? Stripes.ALL : Stripes.ANY;
        for (of(entry); stripes != Stripes.ALL && nextToken(); ) {
            stripes |= kind == CLEAR ? Stripes.ALL : Stripes.ofToken(token);
        }
        release();
        return stripes;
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

    /** Those of a proposal. They are never none, so that each proposal has a stripe to be forgotten under. */
    long stripesOf(long id, List<LogEntry> entries) {
        long stripes = Stripes.ANY;
        for (int i = 0; i < entries.size(); i++) {
            stripes |= stripesOf(entries.get(i));
        }
        return stripes == Stripes.ANY ? 1L << id : stripes;
    }
}
