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

    /** Whether one member leads all shards of the keyspaces of two keys, and these keyspaces replicate alike. */
    boolean shareSoleLeader(Key one, Key other);

    boolean isReplicaOf(Key key);

    boolean keepsSiblings(Key key);

    /** May return {@link #NOBODY}. Throws if too few replicas can be reached for an election. */
    long leader(Key key);

    /** The replica that should run a strict read of a key for this node, which lacks the key; or {@link #NOBODY}. */
    long reader(Key key);

    /**
     * The member that has the key's lock for jobs without a leader; {@link #NOBODY} while that changes. Throws if none
     * can be reached.
     */
    long primary(Key key, boolean needsReplica);

    /** What this node does with a job that was sent to it as the primary of a key. */
    Admission admission(Key key, boolean needsReplica);

    enum Admission {
        RUN,
        /** Another member may act as the primary too, so the job needs that member's lock. */
        BORROW,
        HAND_BACK
    }
}
