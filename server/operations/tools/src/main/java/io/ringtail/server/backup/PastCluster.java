package io.ringtail.server.backup;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.replication.LoggedEntry;
import io.ringtail.cluster.ring.Ring;
import io.ringtail.cluster.sloppy.CommitVersions;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.commitlog.CommitLogReplay;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MergingCursor;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.NodeCopy;
import io.ringtail.server.command.service.NodeIds;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The data of a backup at a moment, with whole transactions only. The log of a single node is cut between two frames,
 * as a crash cuts it. The logs of a cluster are cut by a {@link ClusterCut}.
 *
 * <p>Confined to one thread. {@link #close} frees the scratch stores, and the caller deletes their files.
 */
public final class PastCluster implements Closeable {
    private static final long WHOLE_LOG = -1;

    private final Backup backup;
    private final RestoreDisk disk;
    private final Set<Flaw> flaws;
    private final List<Store> opened = new ArrayList<>();

    public PastCluster(Backup backup, RestoreDisk disk, Set<Flaw> flaws) {
        this.backup = backup;
        this.disk = disk;
        this.flaws = flaws;
    }

    /**
     * Tells the clear floors of a moment, and then its records in the order of their keys. Called once.
     *
     * @param out is told of the progress
     */
    public void replay(long millis, CommitLogReplay into, Consumer<String> out) throws IOException {
        List<Store> nodes = new ArrayList<>();
        for (NodeCopy copy : backup.nodes()) {
            nodes.add(kept(PastNode.open(disk, copy)));
        }
        Store finished = kept(disk.open("finished"));
        try {
            readLogs(HybridLogicalClock.lastOf(millis), nodes, finished, out);
            merge(nodes, finished, into);
            into.end();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Store kept(Store store) {
        opened.add(store);
        return store;
    }

    private void readLogs(long hlc, List<Store> nodes, Store finished, Consumer<String> out) throws IOException {
        boolean isAlone = backup.topology().members().size() == 1;
        ClusterCut cut = isAlone || flaws.contains(Flaw.RESTORE_CUTS_BY_RECORD) ? null : survey(hlc, out);
        for (int i = 0; i < nodes.size(); i++) {
            NodeCopy copy = backup.nodes().get(i);
            out.accept("reading the log of node " + NodeIds.name(copy.nodeId()));
            CommitLogReplay store = nodes.get(i).unlogged();
            CommitLogReplay filter = cut == null ? new PastNode.Through(hlc, store) : cut.filter(copy.nodeId(), store);
            PastNode.replay(disk, copy, isAlone ? hlc : WHOLE_LOG, filter);
            nodes.get(i).flush();
        }
        if (cut != null) {
            cut.finish(new OpenEntries(nodes, finished));
        }
    }

    private ClusterCut survey(long hlc, Consumer<String> out) throws IOException {
        out.accept("looking for the transactions that were under way");
        ClusterCut cut = new ClusterCut(backup, hlc, new LateVersions(hlc, kept(disk.open("late"))));
        for (NodeCopy copy : backup.nodes()) {
            PastNode.replay(disk, copy, WHOLE_LOG, cut.survey(copy.nodeId()));
        }
        return cut;
    }

    private void merge(List<Store> nodes, Store finished, CommitLogReplay into) throws IOException {
        for (int database = 0; database < Key.MAX_DATABASES; database++) {
            long floor = finished.floor(database);
            for (Store node : nodes) {
                floor = Math.max(floor, node.floor(database));
            }
            if (floor != 0) {
                into.clear(database, floor);
            }
        }
        Ring ring = Ring.of(backup.topology());
        List<RecordCursor> cursors = new ArrayList<>(List.of(scan(finished)));
        for (int i = 0; i < nodes.size(); i++) {
            cursors.add(new PastNode.Records(scan(nodes.get(i)), backup.nodes().get(i), ring));
        }
        try (RecordCursor merged = new MergingCursor(cursors)) {
            while (merged.next()) {
                if (LoggedEntry.hlcOfChunk(merged.key()) == 0 && !CommitVersions.isKey(merged.key())) {
                    into.record(merged.key(), merged.record());
                }
            }
        }
    }

    private static RecordCursor scan(Store store) {
        try (StoreSession session = store.session()) {
            return session.scan(0, -1);
        }
    }

    @Override
    public void close() throws IOException {
        while (!opened.isEmpty()) {
            opened.removeLast().abandon();
        }
    }
}
