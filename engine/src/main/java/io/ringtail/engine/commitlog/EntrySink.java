package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;

/** Takes entries for the next frame: the {@link CommitLog} itself, or an {@link EntryBatch} on its way there. */
public interface EntrySink {

    void add(Key key, Record record);

    /** Adds a record that contains all earlier ones of its key. The frame may leave those out. */
    void addWhole(Key key, Record record);

    /**
     * Adds the header of a collection, as a difference if that is clearly shorter.
     *
     * @param header of at most {@link io.ringtail.engine.record.Difference#RECORD_BYTES_MAX} bytes
     * @param isWhole as for {@link #addWhole}
     * @param base begins with the header that was last added for the key
     * @param baseSize 0 if the caller does not have that header, or if there was a {@link CommitLog#restart} since, or
     *     another record of the key
     */
    void addHeader(Key key, Record header, boolean isWhole, byte[] base, int baseSize);

    /** Adds a change of a value that an earlier entry has brought. */
    void addPatch(Key key, ValuePatch patch);

    /** Adds what a command has changed in a resident tree. */
    void addDelta(Key key, byte[] delta, int offset, int size);

    void addNote(long id, byte[] note);

    /** Adds a {@linkplain Abridgement short form} of a note, whose bases are as {@link #addHeader} asks. */
    void addAbridgedNote(long id, byte[] abridged);

    /**
     * Adds a record that stands in a live note.
     *
     * @param isHeader whether it is the header of a collection, which can then be a base as after {@link #addHeader}
     */
    void addQuote(long noteId, int offset, boolean isHeader);
}
