package io.ringtail.engine.commitlog;

import io.ringtail.engine.io.Varints;
import io.ringtail.engine.record.Difference;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Turns each {@link HeaderEntry}, each {@link Abridgement} and each quote of a replay into what was logged. It takes
 * the bases from the log alone, so it does not matter what tables hold, what a flush has purged, or where the memtables
 * of the replay end.
 *
 * <p>Confined to the thread that made it. {@link #close} frees its memory.
 */
final class Differences implements CommitLogReplay, AutoCloseable {
    /** Hears of each difference whose base the log does not have. The key is valid during the call only. */
    @FunctionalInterface
    interface Losses {
        void baseMissing(Key key) throws IOException;
    }

    private final CommitLogReplay target;
    private final Losses losses;
    private final Bases bases = new Bases();
    private final byte[] base = new byte[Difference.RECORD_BYTES_MAX];
    private final byte[] resolved = new byte[Difference.RECORD_BYTES_MAX];
    private final Abridgement abridgement = new Abridgement();
    private final Record header = new Record();

    /** The notes that are live, which quotes refer to. */
    private final Map<Long, byte[]> notes = new HashMap<>();

    private final Key quotedKey = new Key();
    private final Record quoted = new Record();

    /** Until the restart entry with this position, records are left out. */
    private long awaitedRestart = LogFormat.NO_POSITION;

    /** The restart entry at which the target needs records. */
    private long recordsRestart = LogFormat.NO_POSITION;

    Differences(CommitLogReplay target, Losses losses) {
        this.target = target;
        this.losses = losses;
    }

    /** Leaves out all records before a restart entry that {@link RestartAhead} has found. */
    void beginAtRestart(long position) {
        awaitedRestart = position;
    }

    /** Tells the target {@link CommitLogReplay#recordsBegin} at a restart entry that {@link RestartAhead} has found. */
    void beginRecordsAtRestart(long position) {
        recordsRestart = position;
    }

    private boolean hasBegun() {
        return awaitedRestart == LogFormat.NO_POSITION;
    }

    @Override
    public void restart(long position) {
        bases.clear();
        if (position == recordsRestart && position != LogFormat.NO_POSITION) {
            target.recordsBegin();
        }
        if (position == awaitedRestart) {
            awaitedRestart = LogFormat.NO_POSITION;
        }
    }

    @Override
    public boolean header(Key key, HeaderEntry entry) throws IOException {
        if (!hasBegun()) {
            return true;
        }
        int baseSize = entry.isDifference() ? bases.get(key, base) : 0;
        if (entry.isDifference() && !entry.hasBase(base, baseSize)) {
            losses.baseMissing(key);
            return true;
        }
        int size = entry.resolve(base, baseSize, resolved);
        try {
            header.wrap(resolved, 0, size);
        } catch (IllegalArgumentException e) {
            return false;
        }
        bases.put(key, resolved, 0, size);
        target.record(key, header);
        return true;
    }

    @Override
    public void record(Key key, Record record) throws IOException {
        if (hasBegun()) {
            target.record(key, record);
        }
    }

    @Override
    public void patch(Key key, ValuePatch patch) throws IOException {
        if (hasBegun()) {
            target.patch(key, patch);
        }
    }

    @Override
    public boolean quote(long noteId, int offset) throws IOException {
        byte[] note = notes.get(noteId);
        if (!hasBegun() || note == null) {
            // A replay may begin with entries that a table or a rewrite has already.
            return true;
        }
        int keySize = offset < 0 ? -1 : LogFormat.varint(note, offset, note.length);
        int keyOffset = offset + Varints.size(keySize);
        if (keySize < 0 || keySize > note.length - keyOffset || !LogFormat.isKey(note, keyOffset, keySize)) {
            return false;
        }
        int size = LogFormat.varint(note, keyOffset + keySize, note.length);
        int from = keyOffset + keySize + Varints.size(size);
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
    public void delta(Key key, ByteBuffer delta) throws IOException {
        target.delta(key, delta);
    }

    @Override
    public void clear(int database, long hlc) throws IOException {
        target.clear(database, hlc);
    }

    @Override
    public void note(long id, byte[] note) throws IOException {
        notes.compute(id, (_, _) -> note.length == 0 ? null : note);
        target.note(id, note);
    }

    @Override
    public boolean abridgedNote(long id, byte[] abridged) throws IOException {
        if (!hasBegun()) {
            // If it is live, it is logged again behind the restart entry.
            return true;
        }
        byte[] note;
        try {
            note = abridgement.expand(abridged, bases::get);
        } catch (IllegalArgumentException e) {
            return false;
        }
        if (note == null) {
            losses.baseMissing(abridgement.lastKey());
        } else {
            note(id, note);
        }
        return true;
    }

    @Override
    public void close() {
        bases.clear();
    }
}
