package io.ringtail.cluster.collection;

import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.Inodes;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;

/** Deletes {@linkplain Inodes inodes} that no key points to, or that have no element left. Stateless. */
public final class Orphans {
    private Orphans() {}

    /**
     * Deletes an inode with its back pointer, if that names a key which does not hold the inode's elements.
     *
     * @param trustsSearch {@link io.ringtail.cluster.flaw.Flaw#ORPHAN_UNCHECKED}
     * @return whether it was deleted
     */
    public static boolean collect(DataView data, CollectionView elements, Key name, Key inode, boolean trustsSearch) {
        Key back = Inodes.backPointerKey(inode);
        Record record = new Record();
        boolean isOfName = inode.slot() == name.slot()
                && data.readRecord(back, record)
                && Inodes.nameOf(record) instanceof Key owner
                && owner.isSame(name);
        if (!isOfName) {
            return false;
        }
        boolean pointsThere = !trustsSearch && data.readRecord(name, record) && Inodes.pointsTo(record, inode);
        if (pointsThere && !(elements.overlay.source().gathersAll(inode) && data.isEmptied(name, record))) {
            return false;
        }
        // Without a leader, or at a low level, the reads may have missed a RENAME or have seen half of it.
        Commit commit = elements.overlay.commit();
        boolean isSure = commit.isAtomic() && elements.overlay.source().gathersAll(name);
        if (!isSure && !(commit.allAgree(back) && commit.allAgree(name) && commit.allAgree(inode))) {
            return false;
        }
        if (pointsThere) {
            data.delete(name, null);
        } else if (data.readRecord(inode, record)) {
            data.delete(inode, null);
        }
        data.delete(back);
        return true;
    }
}
