package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import io.ringtail.engine.record.Record;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Numbered byte strings that the store's owner keeps in the commit log. A note shares its frame with the records that
 * are merged in the same hold of the write lock. Notes never reach a table: the live ones are logged again with each
 * new memtable, before the older log may go. So they should be few.
 *
 * <p>Guarded by the store's write lock.
 */
public final class Notes {

    private static final byte[] REMOVED = {};

    private final Map<Long, byte[]> live;
    private final CommitLog log;
    private @Nullable Record quoted;
    private long quotedId;
    private int quotedOffset;

    Notes(Map<Long, byte[]> replayed, CommitLog log) {
        this.live = replayed;
        this.log = log;
    }

    /** The array is not empty, is not copied, and must not change. */
    public void put(long id, byte[] note) {
        log.addNote(id, note);
        live.put(id, note);
    }

    public void remove(long id) {
        if (live.remove(id) != null) {
            log.addNote(id, REMOVED);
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
        quoted = record;
        quotedId = id;
        quotedOffset = offset;
    }

    public void unquote() {
        quoted = null;
    }

    /** Returns whether the record is the quoted one, and has been logged as a quote. */
    boolean maybeLogQuote(Record record) {
        if (record == quoted) {
            log.addQuote(quotedId, quotedOffset);
        }
        return record == quoted;
    }

    void logAgain() {
        live.forEach(log::addNote);
    }
}
