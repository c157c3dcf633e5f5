package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;

/** Entries that are encoded before the lock of the frame is taken. Confined to one thread. Its owner closes it. */
public final class EntryBatch implements EntrySink, AutoCloseable {

    final FrameBuffer frame = new FrameBuffer();
    boolean hasHeaders;
    boolean hasNotes;

    @Override
    public void add(Key key, Record record) {
        frame.add(key, record);
    }

    @Override
    public void addWhole(Key key, Record record) {
        frame.addWhole(key, record);
    }

    @Override
    public void addHeader(Key key, Record header, boolean isWhole, byte[] base, int baseSize) {
        hasHeaders = true;
        frame.addHeader(key, header, isWhole, base, baseSize);
    }

    @Override
    public void addPatch(Key key, ValuePatch patch) {
        frame.addPatch(key, patch);
    }

    @Override
    public void addDelta(Key key, byte[] delta, int offset, int size) {
        frame.addDelta(key, delta, offset, size);
    }

    @Override
    public void addNote(long id, byte[] note) {
        hasNotes = true;
        frame.addNote(id, note);
    }

    @Override
    public void addAbridgedNote(long id, byte[] abridged) {
        hasNotes = true;
        frame.addAbridgedNote(id, abridged);
    }

    @Override
    public void addQuote(long noteId, int offset, boolean isHeader) {
        hasHeaders |= isHeader;
        hasNotes = true;
        frame.addQuote(noteId, offset);
    }

    void reset() {
        frame.reset();
        hasNotes = false;
    }

    public int size() {
        return frame.size();
    }

    @Override
    public void close() {
        frame.close();
    }
}
