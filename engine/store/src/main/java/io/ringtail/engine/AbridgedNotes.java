package io.ringtail.engine;

import io.ringtail.engine.commitlog.Abridgement;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Makes and reads the {@linkplain Abridgement short forms} of notes with the headers that a store holds. One form
 * serves the commit log and other nodes.
 *
 * <p>Guarded by the store's write lock.
 */
public final class AbridgedNotes {
    /**
     * A note that has come in a short form.
     *
     * @param abridged a short form for {@link Notes#put}; null if there is none
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Expanded(byte[] note, byte @Nullable [] abridged) {}

    private final Store store;
    private final BiPredicate<Key, Record> reader;
    private final Abridgement abridgement = new Abridgement();
    private final Abridgement.Source logged = this::copyLogged;
    private final Abridgement.Source held = new HeldHeaders();
    private final Record read = new Record();
    /** Whether the log has all bases of the note that is being expanded. */
    private boolean areBasesLogged;

    /** @param reader reads what the store holds of a key; false if that would wait for the disk */
    public AbridgedNotes(Store store, BiPredicate<Key, Record> reader) {
        this.store = store;
        this.reader = reader;
    }

    /** Begins the marks of the next note to {@link #abridge}. */
    public void begin() {
        abridgement.clear();
    }

    /** @param offset of the key's size, which key, size and header follow as in the log. Offsets ascend */
    public void markHeader(int offset) {
        abridgement.mark(offset);
    }

    /** Returns a short form for {@link Notes#put}; null if no marked header becomes clearly shorter. */
    public byte @Nullable [] abridge(byte[] note) {
        return abridgement.abridge(note, logged);
    }

    /**
     * Reads a short form that another store has made. Returns null if a base is not held in memory.
     *
     * @throws IllegalArgumentException if the bytes are no short form
     */
    public @Nullable Expanded expand(byte[] abridged) {
        areBasesLogged = true;
        byte[] note = abridgement.expand(abridged, held);
        return note == null ? null : new Expanded(note, areBasesLogged ? abridged : abridge(note));
    }

    private int copyLogged(Key key, byte[] into) {
        return store.parts().memtables.view().active.memtable.copyCausal(key, into, true);
    }

    private final class HeldHeaders implements Abridgement.Source {

        private final Memtable.Prefetch scratch = new Memtable.Prefetch();

        @Override
        public void prefetch(Key[] keys, int count) {
            if (count > 1) {
                store.parts().memtables.view().active.memtable.prefetch(keys, count, true, scratch);
            }
        }

        /** The newest copy in a memtable is nearly always all of a header, and costs no merge with what tables hold. */
        @Override
        public int copyHeader(Key key, byte[] into) {
            int size = copyLogged(key, into);
            if (size > 0) {
                return size;
            }
            areBasesLogged = false;
            List<MemtableHandle> all = store.parts().memtables.view().memtables;
            for (int i = 0; size == 0 && i < all.size(); i++) {
                size = all.get(i).memtable.copyCausal(key, into, false);
            }
            if (size == 0 && reader.test(key, read) && read.isCollection() && read.size() <= into.length) {
                size = read.encode(into, 0);
            }
            return size;
        }
    }
}
