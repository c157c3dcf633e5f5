package io.ringtail.cluster.fetch;

/**
 * Who has synced what a client has written.
 *
 * @param here whether this node's log has been synced
 * @param others how many nodes beyond the first have synced all of it
 */
public record SyncedCopies(boolean here, int others) {}
