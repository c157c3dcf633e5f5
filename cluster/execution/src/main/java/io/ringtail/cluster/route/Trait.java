package io.ringtail.cluster.route;

/** What the {@link Router} knows of a job beside its keys: from the command table, and from the job's earlier runs. */
public enum Trait {
    /** It may write, or it is a read that has to keep writers out. */
    EXCLUDES_WRITERS,
    /** It is a read, so its read level decides whether it needs a leader. */
    READ,
    /** It is a read that any replica may run for its client. */
    TRAVELS,
    /** This node follows the key's leader, and keeps being behind its writes. */
    LAGS,
    TRANSACTION,
    SCRIPT,
    /** It clears a database. */
    CLEARS,
    /** It treats each key by itself, so it needs no lock unless another trait asks for one. */
    KEYWISE,
    /** It reads and writes its first key, and needs no lock for the others. */
    FIRST_KEY,
    /** It writes only its last key. */
    LAST_KEY,
    /** It needs the locks of its keys even if it is {@link #KEYWISE}. */
    NEEDS_LOCKS,
    /** It changes a collection or runs a script, which a node that stands in cannot do. */
    NEEDS_REPLICA,
    /** A script has touched keys that it did not declare. */
    UNDECLARED_KEYS,
    /** An owner has found that it needs several locks, and has no leader. */
    NEEDS_PARTS,
    /** It has to run in its own pipeline. */
    STAYS,
    /** It reads nothing, so it gains nothing at a leader. */
    BLIND,
    /** Other jobs probably want the same locks, so all of them should meet at one node. */
    CONTENDED,
    /** It is in a slot's queue already, and is not sent any further. */
    QUEUED
}
