package io.ringtail.simulation.old;

/** A state that only an old cluster reaches. A series of runs fails if none of them reaches it. */
public enum Milestone {
    MONTHS_PASSED,
    /** A key is written again after its deletion has settled. */
    REUSED_AFTER_DELETION,
    REUSED_AFTER_EXPIRY,
    REUSED_AS_ANOTHER_TYPE,
    /** At that moment one replica still holds the dead record, and another has purged it. */
    REUSED_HALF_PURGED,
    REUSED_UNPURGED,
    REUSED_PURGED,
    /** A counted string or field is written again after its end has settled. */
    COUNTER_REUSED,
    FLUSHED,
    COMPACTED,
    DATABASE_CLEARED,
    STOPPED,
    KILLED,
    CUT_OFF,
    /** A node becomes a replica of a key for the second time. */
    PARTITION_RETURNED,
    /** Partitions have changed elsewhere, and return without a record that would tell of it. */
    EMPTY_PARTITION_RETURNED,
    /** A machine that has left joins again, with an empty disk. */
    MACHINE_RETURNED,
    SHRUNK_TO_ONE,
    /** A node starts on a copy that has a key whose deletion has settled since. */
    OLD_COPY_STARTED,
    BACKUP_RESTORED,
    TEN_MEMBERS,
    /** Forwarded commands wait for a leader's pace. */
    COMMANDS_PACED,
    /** Members stand in several racks, and are more than the replicas of a key. */
    SEVERAL_RACKS,
    UNEQUAL_WEIGHTS,
    WEIGHT_CHANGED,
    /** Members speak different versions of the node protocol. */
    MIXED_VERSIONS,
    /** A member joins, leaves or gets another weight meanwhile. */
    MOVED_WHILE_MIXED,
    /** An upgraded cluster has got teams, and had partitions to move for that. */
    REGROUPED,
    DATACENTER_ADDED,
    HOME_MOVED,
    DATACENTER_REMOVED,
    DEAD_DATACENTER_REMOVED,
    /** The survivors have given a data center up, although they were no quorum. */
    DATACENTER_LOST,
    /** A data center that was given up returns, and is shut out. */
    DATACENTER_FENCED,
    /** A data center is added under the name of one that was lost or removed. */
    DATACENTER_ADDED_ANEW
}
