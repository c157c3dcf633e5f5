package io.ringtail.engine;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/**
 * Reads the records of one chunk of a {@link Spill}, and lays them out. Confined to its thread.
 *
 * <pre>chunk = { 0 (1) · varint size · key · varint size · record } …</pre>
 *
 * The changes of a cluster's entries have the same bytes, so a chunk goes to other nodes as it is.
 */
final class SpillCursor {
    /** Bytes beside key and record, at most. */
    static final int OVERHEAD_MAX = 11;

    final Key key = new Key();
    private final Record record = new Record();
    private final byte[] chunk;
    private int at;
    private int recordSize;

    SpillCursor(byte[] chunk) {
        this.chunk = chunk;
    }

    /** Returns where the next record goes. */
    static int write(Key key, Record record, byte[] chunk, int offset) {
        chunk[offset] = 0;
        int at = Varints.put(chunk, offset + 1, key.size());
        System.arraycopy(key.bytes(), 0, chunk, at, key.size());
        at = Varints.put(chunk, at + key.size(), record.size());
        return at + record.encode(chunk, at);
    }

    boolean next() {
        at += recordSize;
        recordSize = 0;
        if (at == chunk.length) {
            return false;
        }
        at++;
        int keySize = readVarint();
        key.setEncoded(chunk, at, keySize);
        at += keySize;
        recordSize = readVarint();
        return true;
    }

    Record record() {
        return record.wrapOwn(chunk, at, recordSize);
    }

    private int readVarint() {
        int value = Varints.read(chunk, at);
        at += Varints.size(value);
        return value;
    }
}
