package io.ringtail.cluster.view;

import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.tree.PageId;
import java.util.List;

/**
 * The pages that one change of a tree has replaced. A trim frees hundreds of thousands, so their tombstones are made
 * only as they are written. Immutable.
 */
public record FreedPages(Key collection, int type, List<PageId> ids, long hlc, long actor) {
    /** About what an id takes of the heap. */
    static final int ID_BYTES = 32;

    public Key key(int index, Key into) {
        return MemberKeys.set(into, collection, type, ids.get(index).bytes(), 0, PageId.SIZE);
    }

    public Record tombstone() {
        return new Record().setTombstone(hlc, actor);
    }
}
