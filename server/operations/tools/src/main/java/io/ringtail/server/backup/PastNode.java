package io.ringtail.server.backup;

import io.ringtail.cluster.ring.ReplicaSet;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.engine.Store;
import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.manifest.Manifest;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.SstableFiles;
import io.ringtail.engine.tree.TreeDelta;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.command.backup.NodeCopy;
import io.ringtail.server.command.service.NodeIds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A node of a backup as it was at a moment: a store in a scratch directory. Confined to one thread. */
final class PastNode {
    private PastNode() {}

    /** Opens a scratch store with the node's tables. */
    static Store open(RestoreDisk disk, NodeCopy copy) throws IOException {
        String name = NodeIds.name(copy.nodeId());
        Path directory = disk.scratch().directory().resolve(name);
        Path tables = directory.resolve("tables");
        disk.fileSystem().createDirectories(tables);
        List<Long> ids = new ArrayList<>();
        for (BackupFile table : copy.tableFiles()) {
            disk.linker().link(disk.files().resolve(table.name()), SstableFiles.path(tables, table.item().id()));
            ids.add(table.item().id());
        }
        Manifest.create(disk.fileSystem(), directory, ManifestState.empty(copy.nodeId()).withTables(List.of(), ids));
        return disk.open(name);
    }

    /**
     * Tells the node's clear floors and its log.
     *
     * @param cutHlc see {@link ArchivedLog#replay}
     */
    static void replay(RestoreDisk disk, NodeCopy copy, long cutHlc, CommitLogReplay into) throws IOException {
        SortedMap<Long, Path> segments = new TreeMap<>();
        copy.segmentFiles().forEach(each -> segments.put(each.item().id(), disk.files().resolve(each.name())));
        for (Map.Entry<Integer, Long> floor : copy.checkpoint().floors().entrySet()) {
            into.clear(floor.getKey(), floor.getValue());
        }
        ArchivedLog.replay(disk.fileSystem(), segments, copy.checkpoint().logStart(), copy.logEnd(), cutHlc, into);
        into.end();
    }

    /** Passes on the changes that are not later than a time. */
    record Through(long lastHlc, CommitLogReplay store) implements CommitLogReplay {
        @Override
        public void record(Key key, Record record) throws IOException {
            if (Long.compareUnsigned(record.maxHlc(), lastHlc) <= 0) {
                store.record(key, record);
            }
        }

        @Override
        public void patch(Key key, ValuePatch patch) throws IOException {
            if (Long.compareUnsigned(patch.hlc(), lastHlc) <= 0) {
                store.patch(key, patch);
            }
        }

        @Override
        public void delta(Key key, ByteBuffer delta) throws IOException {
            if (Long.compareUnsigned(TreeDelta.hlc(delta), lastHlc) <= 0) {
                store.delta(key, delta);
            }
        }

        @Override
        public void end() throws IOException {
            store.end();
        }

        @Override
        public void clear(int database, long hlc) throws IOException {
            if (Long.compareUnsigned(hlc, lastHlc) <= 0) {
                store.clear(database, hlc);
            }
        }
    }

    static ReplicaSet replicas(Ring ring, Key key) {
        return ring.replicas(ring.keyspace(key.bytes(), key.userKeyOffset(), key.userKeySize()), key.token());
    }

    /**
     * The node's records, without old ones of keys that it was no replica of: the replicas may have deleted such a key
     * and forgotten that. A newer one may be a write that the node took in a replica's place.
     */
    record Records(RecordCursor all, NodeCopy copy, Ring ring) implements RecordCursor {
        @Override
        public boolean next() {
            while (all.next()) {
                if (replicas(ring, key()).contains(ring.topology().indexOf(copy.nodeId()))
                        || Long.compareUnsigned(record().maxHlc(), copy.closedHlc()) > 0) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public Key key() {
            return all.key();
        }

        @Override
        public Record record() {
            return all.record();
        }

        @Override
        public void close() {
            all.close();
        }
    }
}
