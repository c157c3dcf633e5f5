package io.ringtail.engine;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbered byte strings that the store's owner keeps in the commit log. A note shares its frame with the records that
 * are merged in the same hold of the write lock. Notes never reach a table: the live ones are logged again with each
 * new memtable, before the older log may go. So they should be few.
 *
 * <p>Callers hold a stripe of the store's write lock, and always the same one for one note.
 */
public final class Notes {

    private static final byte[] REMOVED = {};

    private final Map<Long, byte[]> live;
    private final StoreWriters writers;

    Notes(Map<Long, byte[]> replayed, StoreWriters writers) {
        this.live = new ConcurrentHashMap<>(replayed);
        this.writers = writers;
    }

    /** The array is not empty, is not copied, and must not change. */
    public void put(long id, byte[] note) {
        put(id, note, null);
    }

    /**
     * The same, and the log gets the short form.
     *
     * @param abridged from {@link AbridgedNotes}; the store has not changed since. Null if there is none
     */
    public void put(long id, byte[] note, byte @Nullable [] abridged) {
        if (abridged == null) {
            writers.current().log.get().addNote(id, note);
        } else {
            writers.current().log.get().addAbridgedNote(id, abridged);
        }
        live.put(id, note);
    }

    /** Logs a note and its removal together. A start never sees such a remark, but the restore of a backup does. */
    public void remark(long id, byte[] note) {
        writers.current().log.get().addNote(id, note);
        writers.current().log.get().addNote(id, REMOVED);
    }

    public void remove(long id) {
        if (live.remove(id) != null) {
            writers.current().log.get().addNote(id, REMOVED);
        }
    }

    /** A copy, in the order of the ids. */
    public Map<Long, byte[]> all() {
        return new TreeMap<>(live);
    }

    /**
     * Says that a record stands in a live note, so that the log need not copy it when the store accepts it. Holds for
     * that very object, until {@link #unquote}.
     *
     * @param offset of the key's size, which key, size and record follow as in the log
     */
    public void quote(long id, int offset, Record record) {
        assert live.containsKey(id);
        StoreWriter writer = writers.current();
        writer.quoted = record;
        writer.quotedId = id;
        writer.quotedOffset = offset;
    }

    public void unquote() {
        writers.current().quoted = null;
    }

    /** Returns whether the record is the quoted one, and has been logged as a quote. */
    boolean maybeLogQuote(StoreWriter writer, Record record) {
        if (record == writer.quoted) {
            writer.log.get().addQuote(writer.quotedId, writer.quotedOffset, record.isCollection());
        }
        return record == writer.quoted;
    }

    /** Whether the quoted header still has just the bytes that stand in its note, which a replay takes as a base. */
    boolean isQuotedExactly(StoreWriter writer, Key key, Record header) {
        byte[] note = Objects.requireNonNull(live.get(writer.quotedId));
        int size = header.size();
        int from = writer.quotedOffset + Varints.size(key.size()) + key.size() + Varints.size(size);
        // No record begins with all the bytes of another.
        return size <= note.length - from && Arrays.equals(note, from, from + size, header.encoded(), 0, size);
    }

    void logAgain() {
        live.forEach(writers.current().log.get()::addNote);
    }
}
