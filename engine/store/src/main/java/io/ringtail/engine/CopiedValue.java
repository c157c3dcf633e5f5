package io.ringtail.engine;

import io.ringtail.engine.commitlog.RecordAhead;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A large value that a thread has copied for another key, into the active memtable and into an entry for the log,
 * without the write lock. Under the lock, {@link Store#mergeCopied} only gives it a version.
 *
 * <p>Made and closed by a {@link StoreSession}; confined to its thread.
 */
final class CopiedValue implements AutoCloseable {
    final MemtableHandle target;
    final Memtable.Room room;
    final RecordAhead logged;
    final Key from;
    private final Key to;
    private final long hlc;
    private final long actor;
    private boolean isWritten;

    private CopiedValue(Key from, Key to, Record versions, MemtableHandle target, Memtable.Room room) {
        this.from = from;
        this.to = to;
        this.hlc = versions.hlc();
        this.actor = versions.actor();
        this.target = target;
        this.room = room;
        Record header = new Record().setValue(hlc, actor, versions.expireAtMillis(), new byte[0], 0, 0);
        this.logged = new RecordAhead(to, header, versions.wholeValueSize());
    }

    /** Copies a value; null when there is none, or something else has taken its place meanwhile. */
    static @Nullable CopiedValue of(ValueCopies copies, StoreSession session, Key from, Key to) throws IOException {
        Record versions = new Record();
        if (session.get(from, versions, ValuePart.NONE, true) != Lookup.FOUND || !ValueCopies.canBeChanged(versions)) {
            return null;
        }
        int size = versions.wholeValueSize();
        ValueCopies.Place place = copies.take(to, size);
        boolean isMade = false;
        CopiedValue made = null;
        try {
            made = new CopiedValue(copyOf(from), copyOf(to), versions, place.target(), place.room());
            isMade = made.fill(copies, session, versions);
            return isMade ? made : null;
        } finally {
            if (!isMade) {
                place.target().release();
                if (made != null) {
                    made.logged.close();
                }
            }
        }
    }

    private static Key copyOf(Key key) {
        return new Key().setEncoded(key.bytes(), 0, key.size());
    }

    private boolean fill(ValueCopies copies, StoreSession session, Record versions) throws IOException {
        copies.whileCopying.run();
        boolean isWhole = ValueCopies.readParts(session, from, versions, (start, bytes, offset, size) -> {
            target.memtable.fill(room, start, bytes, offset, size);
            logged.fill(start, bytes, offset, size);
        });
        target.memtable.filled(room, versions.wholeValueSize(), versions.wholeValueSize());
        return isWhole;
    }

    /** The memtable and the log have it now: it cannot be written again. */
    void written() {
        isWritten = true;
    }

    /** Whether it is a copy of just what a command has read, for the key that it writes. */
    boolean isOf(Key source, Record read, Key written) {
        return !isWritten && hlc == read.hlc() && actor == read.actor() && from.isSame(source) && to.isSame(written);
    }

    @Override
    public void close() {
        target.release();
        logged.close();
    }
}
