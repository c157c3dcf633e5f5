package io.ringtail.cluster.leader;

import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.replica.ReplicaData;
import io.ringtail.engine.Notes;
import io.ringtail.engine.record.Key;
import java.util.Arrays;
import java.util.List;

/** Puts the entries of committed proposals into the store. One for each loop; confined to it. */
final class EntryApplier {

    private final Leadership node;
    private final Notes notes;
    private final ChangeCursor[] ahead = new ChangeCursor[ReplicaData.PREFETCH_MAX];
    private final Key[] keysAhead = new Key[ahead.length];

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private int prefetched;

    EntryApplier(Leadership node) {
        this.node = node;
        notes = node.store.notes();
        Arrays.setAll(ahead, _ -> new ChangeCursor());
        Arrays.setAll(keysAhead, i -> ahead[i].key);
    }

    /** The entries have whole records only. The caller holds the stripes of their keys. */
    void apply(long id, List<LogEntry> entries, ReplicaData data) {
        EntryLog.Held noted = node.log.find(id);
        boolean isOwn = noted != null && noted.proposerId == node.selfId;
        node.changesBegun.incrementAndGet();
        try {
            for (int next = 0; next < entries.size(); ) {
                int count = 0;
                while (count < ahead.length && next < entries.size()) {
                    count += ahead[count].of(entries.get(next++)).next() ? 1 : 0;
                }
                prefetchLocks(isOwn ? count : 0);
                data.prefetch(keysAhead, count, true);
                for (int i = 0; i < count; i++) {
                    applyRest(ahead[i], id, noted != null, data);
                }
            }
        } finally {
            notes.unquote();
            node.changesEnded.incrementAndGet();
        }
    }

    /** The proposer releases them next. */
    private void prefetchLocks(int count) {
        int touched = 0;
        for (int i = 0; i < count; i++) {
            touched += node.locks.prefetch(keysAhead[i].slot());
        }
        prefetched = touched;
    }

    private void applyRest(ChangeCursor each, long id, boolean isNoted, ReplicaData data) {
        do {
            if (each.kind != ChangeCursor.RECORD) {
                throw new MalformedMessageException("a change of kind " + each.kind + " to apply at once");
            }
            if (isNoted) {
                notes.quote(id, each.keyOffset, each.record);
            }
            data.apply(each.key, each.record);
        } while (each.next());
        each.release();
    }
}
