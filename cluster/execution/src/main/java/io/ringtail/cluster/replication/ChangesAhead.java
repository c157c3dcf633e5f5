package io.ringtail.cluster.replication;

import io.ringtail.cluster.lock.SlotLocks;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.engine.record.Key;
import java.util.List;
import java.util.stream.Stream;

/**
 * Goes ahead of an {@link EntryApplier} through the changes of a proposal, and brings what they will touch closer to
 * the processor. Reused; confined to its loop.
 */
final class ChangesAhead {
    private final SlotLocks locks;
    private final ChangeCursor change = new ChangeCursor();
    private final Key[] read =
            Stream.generate(Key::new).limit(ReplicaData.PREFETCH_MAX).toArray(Key[]::new);
    private final Key[] keys = new Key[read.length];
    private final Key[] members = new Key[read.length];
    private List<LogEntry> entries = List.of();
    private int nextEntry;
    private boolean isOwn;

    /** How many of the next changes have been prefetched. */
    private int leadCount;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int prefetched;

    ChangesAhead(SlotLocks locks) {
        this.locks = locks;
    }

    /** @param hasLocks whether this node has proposed the entries, and releases their locks next */
    void begin(List<LogEntry> ofProposal, boolean hasLocks) {
        entries = ofProposal;
        isOwn = hasLocks;
        nextEntry = 0;
        leadCount = 0;
    }

    /** The applier has come to its next change. */
    void pass(ReplicaData data) {
        if (leadCount-- <= 0) {
            leadCount = prefetch(data) - 1;
        }
    }

    private int prefetch(ReplicaData data) {
        int keyCount = 0;
        int memberCount = 0;
        for (int i = 0; i < read.length && nextKey(read[i]); i++) {
            if (read[i].hasSubkey()) {
                members[memberCount++] = read[i];
            } else {
                keys[keyCount++] = read[i];
            }
        }
        for (int i = 0; isOwn && i < keyCount; i++) {
            prefetched += locks.prefetch(keys[i].slot());
        }
        // The way to a member passes its collection.
        data.prefetchToAccept(keys, keyCount);
        data.prefetchToAccept(members, memberCount);
        return keyCount + memberCount;
    }

    private boolean nextKey(Key into) {
        while (!change.nextKey(into)) {
            if (nextEntry == entries.size()) {
                return false;
            }
            change.of(entries.get(nextEntry++));
        }
        return true;
    }

    /** Lets go of the proposal, which may be large. */
    void release() {
        entries = List.of();
        change.release();
    }
}
