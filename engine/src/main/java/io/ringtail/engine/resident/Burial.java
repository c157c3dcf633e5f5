package io.ringtail.engine.resident;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.PageId;
import java.util.List;

/**
 * Writes the tombstones of the pages that a write-back has replaced. They may be hundreds of thousands, so the memtable
 * gets them in steps. After a crash nobody would know these pages any more. So the log also gets all of them together
 * with the new header, which costs far less. A burial may outlive its tree. Guarded by the tree's stripe.
 */
final class Burial {
    private final Key collection;
    private final int type;
    private final List<PageId> ids;
    private final Record tombstone;
    private final long logStart;
    private final Key key = new Key();
    private int buriedCount;

    /** @param logStart from where a replay finds the tree's new header */
    Burial(KeptTree kept, List<PageId> ids, long logStart) {
        this.collection = kept.key(new Key());
        this.type = kept.type;
        this.ids = ids;
        this.logStart = logStart;
        // A restore to a moment takes the tombstones only together with the header.
        tombstone = new Record().setTombstone(kept.headerHlc, kept.tree.actor());
    }

    long logStart() {
        return logStart;
    }

    /** Buries so many pages, and returns whether some are left. */
    boolean step(ResidentHost host, int count) {
        for (int end = Math.min(ids.size(), buriedCount + count); buriedCount < end; buriedCount++) {
            host.writeBack(keyOf(buriedCount), tombstone);
        }
        return buriedCount < ids.size();
    }

    void logRest(ResidentHost host) {
        for (int index = buriedCount; index < ids.size(); index++) {
            host.logAhead(keyOf(index), tombstone);
        }
    }

    private Key keyOf(int index) {
        return MemberKeys.set(key, collection, type, ids.get(index).bytes(), 0, PageId.SIZE);
    }
}
