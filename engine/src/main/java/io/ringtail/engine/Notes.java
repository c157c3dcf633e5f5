package io.ringtail.engine;

import io.ringtail.engine.commitlog.CommitLog;
import java.util.Map;
import java.util.TreeMap;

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

    void logAgain() {
        live.forEach(log::addNote);
    }
}
