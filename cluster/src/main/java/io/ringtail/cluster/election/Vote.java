package io.ringtail.cluster.election;

/** What a replica says of one shard in a step of an election. Its ordinal is a byte of the protocol. */
enum Vote {
    REFUSED,
    GRANTED,
    /** The replica may have forgotten promises and entries. Its vote counts only if all replicas grant theirs. */
    GRANTED_WITH_AMNESIA
}
