package io.ringtail.search.index;

import io.ringtail.search.index.DocumentDirectory.Entry;
import java.util.BitSet;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefHash;
import org.jspecify.annotations.Nullable;

/**
 * The latest change of each id since a refresh. The changes are numbered from 0. They lie in a few arrays, because they
 * live for a second: as objects they would lengthen each collection. Confined to the indexer.
 */
final class ChangedDocuments {

    private static final int ENTRY_LONGS = 4;

    private final BytesRefHash ids = new BytesRefHash();
    private final BitSet deletions = new BitSet();
    private long[] entries = {};

    int size() {
        return ids.size();
    }

    /** @param entry null if the document is deleted */
    void put(byte[] id, @Nullable Entry entry) {
        int added = ids.add(new BytesRef(id));
        int change = added < 0 ? ~added : added;
        deletions.set(change, entry == null);
        if (entry != null) {
            int at = change * ENTRY_LONGS;
            entries = ArrayUtil.grow(entries, at + ENTRY_LONGS);
            entries[at] = entry.fingerprint();
            entries[at + 1] = entry.expiryMillis();
            entries[at + 2] = entry.writtenHlc();
            entries[at + 3] = entry.present();
        }
    }

    /** The number of an id's change; negative if it has none. */
    int find(BytesRef id) {
        return ids.find(id);
    }

    byte[] id(int change) {
        return BytesRef.deepCopyOf(ids.get(change, new BytesRef())).bytes;
    }

    /** Null for a deletion. */
    @Nullable
    Entry entry(int change) {
        int at = change * ENTRY_LONGS;
        return deletions.get(change) ? null : new Entry(entries[at], entries[at + 1], entries[at + 2], entries[at + 3]);
    }

    long heapBytes() {
        return ids.ramBytesUsed() + (long) Long.BYTES * entries.length;
    }
}
