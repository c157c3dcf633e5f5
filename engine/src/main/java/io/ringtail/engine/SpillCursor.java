package io.ringtail.engine;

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
        int at = writeVarint(key.size(), chunk, offset + 1);
        System.arraycopy(key.bytes(), 0, chunk, at, key.size());
        at = writeVarint(record.size(), chunk, at + key.size());
        return at + record.encode(chunk, at);
    }

    private static int writeVarint(int value, byte[] chunk, int offset) {
        int at = offset;
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            chunk[at++] = (byte) (rest | 0x80);
        }
        chunk[at] = (byte) rest;
        return at + 1;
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
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = chunk[at++];
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }
}
