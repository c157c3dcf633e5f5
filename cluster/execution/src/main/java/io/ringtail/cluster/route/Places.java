package io.ringtail.cluster.route;

import io.ringtail.engine.record.Key;

/** The ring and its leaders at one moment, as they are at one client's consistency levels. */
public interface Places {

    /** In place of a member's id: this node. */
    long SELF = 0;

    /** In place of a member's id: the key has no leader that can be reached. */
    long NOBODY = -1;

    /** Whether a write of a key, or a read under its lock, goes through its leader. */
    boolean isLed(Key key, boolean writes);

    /** Whether clearing a database needs the locks of leaders. */
    boolean isClearingLed();

    /** Whether two keys have one slot and one shard. */
    boolean shareLock(Key one, Key other);

    boolean isReplicaOf(Key key);

    boolean keepsSiblings(Key key);

    /** May return {@link #NOBODY}. Throws if too few replicas can be reached for an election. */
    long leader(Key key);

    /** The replica that should run a strict read of a key for this node, which lacks the key; or {@link #NOBODY}. */
    long reader(Key key);

    /** The member that has the key's lock for jobs without a leader. Throws if none can be reached. */
    long primary(Key key, boolean needsReplica);
}
