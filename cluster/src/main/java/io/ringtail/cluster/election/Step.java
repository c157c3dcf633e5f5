package io.ringtail.cluster.election;

/** A round of an {@link Election}. Its ordinal is a byte of the protocol. */
enum Step {
    /** Whether the replica misses the leader too. It changes nothing, so one cut link deposes nobody. */
    PROBE,
    /** The replica refuses lower terms from now on, and tells its clock and its entries. */
    PROMISE,
    /** All entries of lower terms are settled. */
    ESTABLISH
}
