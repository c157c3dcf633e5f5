package io.ringtail.cluster.collection;

import io.ringtail.engine.record.Key;

/** What the running command may do about {@linkplain Inodes inodes}, by its keys' keyspaces and the cluster's version. */
public interface InodeRules {
    /** Whether a collection that the command writes under a name may go into a new inode. */
    boolean mayCreate(Key name);

    /** Whether an inode may get a name. If not, its elements have to be copied there. */
    boolean mayName(Key inode, Key name);
}
