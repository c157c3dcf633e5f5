package io.ringtail.server.old;

/** A state that the soak has to reach, beside each {@link SoakType} and each {@link SoakSize}. */
enum SoakState {
    /** A key is written again after its deletion has settled. */
    REUSED_AFTER_DELETION,
    REUSED_AFTER_EXPIRY,
    REUSED_AS_ANOTHER_TYPE,
    COUNTER_REUSED_AFTER_DELETION,
    /** This needs a Redis whose fields can expire. */
    COUNTER_REUSED_AFTER_EXPIRY,
    SIBLINGS_REUSED,
    SEVERAL_SLOTS,
    SCRIPT,
    FLUSHED,
    COMPACTED,
    SCANNED,
    KILLED,
    BACKUP_RESTORED,

    // The short run does not reach the following states.

    STOPPED,
    ALL_KILLED,
    /** Keys are used after their expiry, without a quiet span in between. */
    USED_SOON_AFTER_EXPIRY,
    DATABASE_CLEARED,
    /** New members have left again, after deletions have settled on them. */
    PARTITIONS_RETURNED,
    /** A machine that has left joins again, with an empty disk. */
    MACHINE_RETURNED,
    SHRUNK_TO_ONE,
    /** A node starts on a copy that has keys whose deletion has settled since. */
    OLD_COPY_STARTED
}
