package io.ringtail.engine.commitlog;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Takes what a log holds, in the order it was written. Implemented by the store; called by the thread that opens the
 * log.
 */
public interface CommitLogReplay {
    /** The entries of the frame at a position follow. */
    default void frame(long position) {}

    /** A {@linkplain CommitLog#restart restart} before which all records are held elsewhere too; or 0. */
    default long recordsFrom() {
        return 0;
    }

    /** The records from here on may be held nowhere else. A start tells this at least once. */
    default void recordsBegin() {}

    /** A start has read so much of its log. */
    default void progress(long readBytes, long totalBytes) {}

    /** A record to merge. Both arguments, the record's value included, are valid during the call only. */
    void record(Key key, Record record) throws IOException;

    /**
     * A change of a value that an earlier entry brought, or a table has by now, in just the version that is changed or
     * a later one. Both arguments are valid during the call only.
     */
    default void patch(Key key, ValuePatch patch) throws IOException {
        throw new UnsupportedOperationException("nobody changes parts of values here: " + patch);
    }

    /** What a command has changed in a resident tree. Both arguments are valid during the call only. */
    default void delta(Key key, ByteBuffer delta) throws IOException {
        throw new UnsupportedOperationException("nobody keeps trees resident here");
    }

    /** Who has replayed a log into a store that is open says that the log has ended. */
    default void end() throws IOException {}

    /** A database was cleared: what in it is not newer than {@code hlc} is gone. */
    void clear(int database, long hlc) throws IOException;

    /** A note takes the place of the one with its id; an empty one removes it. Readers of data pass over notes. */
    default void note(long id, byte[] note) throws IOException {}

    /**
     * A record that stands in a note. Only tools meet this: replays go through {@link Differences}.
     *
     * @return false if the note has no record at that offset
     */
    default boolean quote(long noteId, int offset) throws IOException {
        return true;
    }

    /**
     * A header, or its difference from the last one. Only tools meet this: replays go through {@link Differences}. Both
     * arguments are valid during the call only.
     *
     * @return false if the entry yields no record
     */
    default boolean header(Key key, HeaderEntry entry) throws IOException {
        return true;
    }

    /**
     * A note in its {@linkplain Abridgement short form}. Only tools meet this.
     *
     * @return false if the bytes are none
     */
    default boolean abridgedNote(long id, byte[] abridged) throws IOException {
        return true;
    }

    /** See {@link CommitLog#restart}. Only tools meet this. */
    default void restart(long position) throws IOException {}

    /** Passes over all entries. A reader that looks for some of them extends it. */
    class Ignoring implements CommitLogReplay {
        @Override
        public void record(Key key, Record record) {}

        @Override
        public void patch(Key key, ValuePatch patch) {}

        @Override
        public void delta(Key key, ByteBuffer delta) {}

        @Override
        public void clear(int database, long hlc) {}
    }
}
