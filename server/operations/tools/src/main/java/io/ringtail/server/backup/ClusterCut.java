package io.ringtail.server.backup;

import io.ringtail.cluster.replication.LoggedEntry;
import io.ringtail.cluster.sloppy.CommitVersions;
import io.ringtail.engine.StoreBackups;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.commitlog.SpillNote;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.server.command.backup.Backup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides what of a cluster's logs belongs to a moment. The records of a transaction have different times, and reach
 * the logs in many ways. But a majority has logged the transaction as one entry before any node stores a part of it. So
 * all logs are read twice: first for the entries, and then for the records.
 *
 * <ol>
 *   <li>A record counts if its {@linkplain LoggedEntry#hlc entry's time} is not after the moment. An entry is later
 *       than those that it builds on, so none of those is left out.
 *   <li>No record counts behind the {@linkplain SourceCluster#withLogs mark} at the end of the backup, because the logs
 *       may lack its entry.
 *   <li>An entry up to the moment that the nodes may have stored in part is handed to {@link OpenEntries}.
 * </ol>
 *
 * <p>Confined to one thread.
 */
final class ClusterCut {
    private static final LoggedEntry.ChunkSource NO_CHUNKS = _ -> null;
    private static final Set<Long> OTHER_NOTES = Set.of(SpillNote.ID, StoreBackups.END_NOTE_ID);

    private final Backup backup;
    private final long throughHlc;
    private final LateVersions late;

    /** By node, how many marks of the backup's end its log has. The last one counts. */
    private final Map<Long, Integer> endMarks = new HashMap<>();

    private final Map<Long, Long> establishedTerms = new HashMap<>();
    private final Set<LoggedEntry> open = new LinkedHashSet<>();

    /** Entries that a node still held when the backup ended. */
    private final Set<LoggedEntry> heldAtEnd = new HashSet<>();

    ClusterCut(Backup backup, long throughHlc, LateVersions late) {
        this.backup = backup;
        this.throughHlc = throughHlc;
        this.late = late;
    }

    /** Takes the first reading of a node's log. */
    CommitLogReplay survey(long nodeId) {
        return new FirstReading(nodeId);
    }

    /** Takes the second reading of a node's log, after the first reading of all logs. */
    CommitLogReplay filter(long nodeId, CommitLogReplay store) {
        return new SecondReading(endMarks.getOrDefault(nodeId, Integer.MAX_VALUE), store);
    }

    /** Follows the second reading of all logs. */
    void finish(OpenEntries entries) throws IOException {
        // A member that is missing may have stored an entry and answered its client. The next leader would finish it.
        boolean lacksMember = !backup.isPartial()
                && endMarks.size() < backup.topology().members().size();
        for (LoggedEntry entry : open) {
            entries.finish(entry, lacksMember && heldAtEnd.contains(entry) && !entry.isSettled(establishedTerms));
        }
    }

    private boolean isEndMark(long id, byte[] note) {
        return id == StoreBackups.END_NOTE_ID
                && note.length == Long.BYTES
                && ByteBuffer.wrap(note).getLong() == backup.throughMillis();
    }

    /** The entries of a note, if it is a proposal with a change up to the moment. */
    private List<LoggedEntry> entriesOf(long id, byte[] note) {
        boolean isProposal = note.length > 0 && !LoggedEntry.isTerms(id) && !OTHER_NOTES.contains(id);
        return isProposal && LoggedEntry.oldestHlc(note) <= throughHlc ? LoggedEntry.allOf(note) : List.of();
    }

    private final class FirstReading implements CommitLogReplay {
        private final long nodeId;

        FirstReading(long nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public void note(long id, byte[] note) throws IOException {
            if (isEndMark(id, note)) {
                endMarks.merge(nodeId, 1, Integer::sum);
            } else if (LoggedEntry.isTerms(id)) {
                LoggedEntry.readTerms(note, establishedTerms);
            }
            for (LoggedEntry entry : entriesOf(id, note)) {
                if (entry.hlc() > throughHlc) {
                    var _ = entry.replay(NO_CHUNKS, late);
                }
            }
        }

        @Override
        public void record(Key key, Record record) throws IOException {
            if (LoggedEntry.hlcOfChunk(key) > throughHlc && record.isLive(0)) {
                LoggedEntry.replayChunk(record.value(), late);
            } else if (CommitVersions.isKey(key) && record.isLive(0)) {
                late.maybeAdd(CommitVersions.read(record));
            }
        }

        @Override
        public void patch(Key key, ValuePatch patch) {}

        @Override
        public void delta(Key key, ByteBuffer delta) {}

        @Override
        public void clear(int database, long hlc) {}
    }

    private final class SecondReading implements CommitLogReplay {
        private final CommitLogReplay store;
        private final CommitLogReplay timely;

        /** By their proposals, the entries up to the moment that the node holds. */
        private final Map<Long, List<LoggedEntry>> held = new LinkedHashMap<>();

        private int marksAhead;

        SecondReading(int marksAhead, CommitLogReplay store) {
            this.marksAhead = marksAhead;
            this.store = store;
            this.timely = new PastNode.Through(throughHlc, store);
        }

        private boolean isBeforeEnd() {
            return marksAhead > 0;
        }

        @Override
        public void note(long id, byte[] note) throws IOException {
            marksAhead -= isEndMark(id, note) ? 1 : 0;
            List<LoggedEntry> forgotten = held.remove(id);
            if (forgotten != null && !isBeforeEnd()) {
                open.addAll(forgotten);
            }
            for (LoggedEntry entry : entriesOf(id, note)) {
                if (entry.hlc() > throughHlc) {
                    continue;
                }
                held.computeIfAbsent(id, _ -> new ArrayList<>()).add(entry);
                if (entry.mayBeForgottenUnstored()) {
                    open.add(entry);
                }
            }
        }

        @Override
        public void record(Key key, Record record) throws IOException {
            long entryHlc = LoggedEntry.hlcOfChunk(key);
            if (entryHlc != 0 && entryHlc <= throughHlc && record.isLive(0)) {
                // A chunk is written after the time of its entry, which may have to be finished from it.
                store.record(key, record);
            } else if (isBeforeEnd() && !late.has(key, record.maxHlc(), record.maxActor())) {
                timely.record(key, record);
            }
        }

        @Override
        public void patch(Key key, ValuePatch patch) throws IOException {
            if (isBeforeEnd() && !late.has(key, patch.hlc(), patch.actor())) {
                timely.patch(key, patch);
            }
        }

        @Override
        public void delta(Key key, ByteBuffer delta) throws IOException {
            timely.delta(key, delta);
        }

        @Override
        public void clear(int database, long hlc) throws IOException {
            if (isBeforeEnd() && !late.hasClearing(hlc)) {
                timely.clear(database, hlc);
            }
        }

        @Override
        public void end() throws IOException {
            held.values().forEach(open::addAll);
            if (!isBeforeEnd()) {
                held.values().forEach(heldAtEnd::addAll);
            }
            store.end();
        }
    }
}
