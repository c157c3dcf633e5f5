package io.ringtail.cluster.replication;

/**
 * The entries of one {@link Draft} within their proposal. Immutable.
 *
 * @param firstEntry an index into the proposal's entries
 */
record Proposed(EntryListener listener, int firstEntry, int entryCount, boolean hasChanges) {}
