package io.ringtail.server.command;

/** What the dispatcher, {@code COMMAND} and clients need to know of a command. The first ones carry Redis' names. */
public enum CommandFlag {
    WRITE,
    READONLY,
    DENYOOM,
    ADMIN,
    PUBSUB,
    NOSCRIPT,
    BLOCKING,
    LOADING,
    STALE,
    SKIP_MONITOR,
    SKIP_SLOWLOG,
    ASKING,
    FAST,
    NO_AUTH,
    NO_MULTI,
    MOVABLEKEYS,
    ALLOW_BUSY,

    // Ringtail's own, which clients are not shown.

    /** Reads several keys at one moment, so it runs in the exclusive section though it writes nothing. */
    EXCLUSIVE,
    /** May write its key without reading it. In a cluster any node then carries it out. */
    OVERWRITES,
    /** Does the same with each of its keys, whatever the others hold. In a cluster any node carries it out. */
    KEYWISE,
    /**
     * Reads and writes its first key, and overwrites others unseen. In a cluster it runs at the primary of the first
     * key. One that is {@link #KEYWISE} writes its first key, and only reads the others.
     */
    FIRST_KEY,
    /** Writes its last key at most, and only reads the others. In a cluster it runs at the primary of the last key. */
    LAST_KEY,
    /** Neither fails nor reads anything new after its first change, so a node alone need not stage its changes. */
    READS_FIRST,
    /** Changes a collection. In a cluster it runs at a replica of the key, under its slot's lock. */
    CHANGES_COLLECTION,
    /** Picks random elements of a collection: one, or as many as the argument behind the key says. */
    PICKS,
    /** Walks all elements of the collections that it reads. */
    WALKS,
    /** A walk that only lists or counts the elements of its key, and so is brief on a small collection. */
    LISTS,
    /** May read keys that a pattern names, so it keeps its place among all jobs of its client. */
    READS_BY_PATTERN,
    /** Changes a part of a string, which may be large. */
    CHANGES_PART,
    /** May take long, so a worker runs it, never an event loop. */
    WORKER,
    /**
     * Is answered by other threads or nodes, through {@code CurrentJob.await}. It follows all earlier jobs of its
     * client, and is no part of a transaction's commit.
     */
    AWAITS,
    /**
     * Changes indexes, feeds or functions. It is no {@link #WRITE}, which goes through a commit, but a pause of
     * writes holds it up. With {@link #DENYOOM} a full disk refuses it.
     */
    DEFINES,
    /** Uses the selected database, although it has no keys and is neither {@link #READONLY} nor a {@link #WRITE}. */
    USES_DATABASE,
    /** Reads or changes the values of all databases. */
    ALL_DATABASES,
    /** May read or write so many elements that it runs in the background, for longer than any timeout. */
    MAY_TAKE_LONG,
    /** It may compute for long on what it has read. Transactions and scripts treat it as {@link #WORKER}. */
    COMPUTES,
    /** Tells of the client's connection, or changes it. Another node that runs a transaction for it has none. */
    CONNECTION,
    /** Stages a message. It follows the client's earlier writes, and waits while other nodes are behind. */
    PUBLISHES,
    /** May be sent by a client of RESP2 that has subscribed. */
    WHILE_SUBSCRIBED,
    /** Runs a script, which may read and write any key. */
    SCRIPT,
    /** Runs the commands of the client's transaction. */
    RUNS_QUEUE,
    /** Runs the command that its arguments are, and tells how that went. */
    TRACES,
    /** Has to keep up with the writes of its key. As the node's own job, it overtakes them in the slot's queue. */
    UPKEEP,
    /** Counts the replicas that have its client's writes, so those writes have to end first. */
    COUNTS_COPIES
}
