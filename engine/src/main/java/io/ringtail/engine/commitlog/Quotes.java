package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Keeps the live notes of a replay, and turns each quote into the record that it names. Confined to its thread. */
final class Quotes implements CommitLogReplay {
    private final CommitLogReplay target;
    private final Bases bases;
    private final Map<Long, byte[]> notes = new HashMap<>();
    private final Key quotedKey = new Key();
    private final Record quoted = new Record();

    /** @param bases gets the quoted headers */
    Quotes(CommitLogReplay target, Bases bases) {
        this.bases = bases;
        this.target = target;
    }

    @Override
    public boolean quote(long noteId, int offset) throws IOException {
        byte[] note = notes.get(noteId);
        if (note == null) {
            // A replay may begin with entries that a table or a rewrite has already.
            return true;
        }
        int keySize = offset < 0 ? -1 : LogFormat.varint(note, offset, note.length);
        int keyOffset = offset + LogFormat.varintSize(keySize);
        if (keySize < 0 || keySize > note.length - keyOffset || !LogFormat.isKey(note, keyOffset, keySize)) {
            return false;
        }
        int size = LogFormat.varint(note, keyOffset + keySize, note.length);
        int from = keyOffset + keySize + LogFormat.varintSize(size);
        if (size < 0 || size > note.length - from) {
            return false;
        }
        try {
            quoted.wrap(note, from, size);
        } catch (IllegalArgumentException e) {
            return false;
        }
        quotedKey.setEncoded(note, keyOffset, keySize);
        if (quoted.isCollection() && size <= Difference.RECORD_BYTES_MAX) {
            bases.put(quotedKey, note, from, size);
        }
        target.record(quotedKey, quoted);
        return true;
    }

    @Override
    public void note(long id, byte[] note) throws IOException {
        notes.compute(id, (_, _) -> note.length == 0 ? null : note);
        target.note(id, note);
    }

    @Override
    public void record(Key key, Record record) throws IOException {
        target.record(key, record);
    }

    @Override
    public void patch(Key key, ValuePatch patch) throws IOException {
        target.patch(key, patch);
    }

    @Override
    public void delta(Key key, ByteBuffer delta) throws IOException {
        target.delta(key, delta);
    }

    @Override
    public void clear(int database, long hlc) throws IOException {
        target.clear(database, hlc);
    }
}
