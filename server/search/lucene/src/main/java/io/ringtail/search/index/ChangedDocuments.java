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

    private final BytesRefHash ids = new BytesRefHash();
    private final BitSet deletions = new BitSet();
    private long[] fingerprints = {};
    private long[] expiries = {};

    int size() {
        return ids.size();
    }

    /** @param entry null if the document is deleted */
    void put(byte[] id, @Nullable Entry entry) {
        int added = ids.add(new BytesRef(id));
        int change = added < 0 ? ~added : added;
        deletions.set(change, entry == null);
        if (entry != null) {
            fingerprints = ArrayUtil.grow(fingerprints, change + 1);
            expiries = ArrayUtil.grow(expiries, change + 1);
            fingerprints[change] = entry.fingerprint();
            expiries[change] = entry.expiryMillis();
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
        return deletions.get(change) ? null : new Entry(fingerprints[change], expiries[change]);
    }

    long heapBytes() {
        return ids.ramBytesUsed() + 2L * Long.BYTES * fingerprints.length;
    }
}
