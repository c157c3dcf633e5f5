package io.ringtail.cluster.replication;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.cluster.shard.LocalShards;
import io.ringtail.cluster.shard.Shards;
import io.ringtail.cluster.stamp.ProposalStamps;
import io.ringtail.engine.Notes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts the entries of committed proposals into the store. One for each loop; confined to it. */
final class EntryApplier {

    private final LocalShards node;
    private final EntryLog log;
    private final Notes notes;
    private final ChangeCursor each = new ChangeCursor();
    private final ChangesAhead ahead;

    EntryApplier(LocalShards node, EntryLog log) {
        this.log = log;
        this.node = node;
        notes = node.store.notes();
        ahead = new ChangesAhead(node.locks);
    }

    /**
     * The entries have records and patches only. The caller holds the stripes of their keys.
     *
     * @param shards null if this node is a replica of all keys; otherwise the keys of others are left out
     * @return false if a patch does not fit what this node has in memory. Some changes may be stored then
     */
    boolean apply(long id, List<LogEntry> entries, ProposalStamps stamps, @Nullable Shards shards, ReplicaData data) {
        EntryLog.Held noted = log.find(id);
        boolean isOwn = noted != null && noted.proposerId == node.selfId;
        log.changesBegun.incrementAndGet();
        stamps.beginStoring();
        boolean isStored = false;
        try {
            boolean fit = true;
            ahead.begin(entries, isOwn);
            for (int i = 0; i < entries.size(); i++) {
                fit &= apply(entries.get(i), isOwn, noted == null ? 0 : id, stamps, shards, data);
            }
            isStored = fit;
            return fit;
        } finally {
            each.release();
            ahead.release();
            notes.unquote();
            stamps.endStoring(isStored);
            log.changesEnded.incrementAndGet();
        }
    }

    /** @param noteId of the proposal in the commit log; 0 if it is not there */
    private boolean apply(
            LogEntry entry,
            boolean isOwn,
            long noteId,
            ProposalStamps stamps,
            @Nullable Shards shards,
            ReplicaData data) {
        boolean fit = true;
        for (each.of(entry); each.nextToStore(isOwn); ) {
            if (each.kind == ChangeCursor.CLEAR) {
                throw new MalformedMessageException("a clearing to apply at once");
            }
            ahead.pass(data);
            if (shards != null && !shards.isReplicated(each.key)) {
                continue;
            }
            if (each.kind == ChangeCursor.PATCH) {
                notes.unquote();
                fit &= data.applyPatch(each.key, each.patch);
                continue;
            }
            if (noteId != 0) {
                notes.quote(noteId, each.keyOffset, each.record);
            }
            if (each.record.isCausal() && stamps.areWholeFor(each.key)) {
                data.applyWhole(each.key, each.record);
            } else {
                data.apply(each.key, each.record);
            }
            stamps.stored(each.key, each.record);
        }
        return fit;
    }
}
