package io.ringtail.server.psync;

import io.ringtail.engine.changes.ChangedName;
import io.ringtail.server.changes.FeedKeys;
import io.ringtail.server.changes.KeyState;
import io.ringtail.server.changes.StateReads;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.migration.RdbOutput;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/** Writes all keys of the cluster to a temporary RDB file. Made for one follower; confined to its thread. */
final class SnapshotFile {

    private static final long FREE_BYTES_WANTED = 1L << 30;
    private static final int FREE_SHARE = 10;

    private final FollowerRun.Parts parts;
    private final StateReads reads;
    private final OwnAnswers.Waiter waiter;
    private final RdbOutput out;
    private final StateExport export;
    private final FollowerRun.Tools tools;
    private final boolean isFollowed;
    private final FeedKeys feedKeys;

    SnapshotFile(FollowerRun.Parts parts, FollowerRun.Tools tools, FileChannel file, Handshake.Extent extent)
            throws IOException {
        this.parts = parts;
        reads = tools.reads();
        waiter = tools.waiter();
        this.tools = tools;
        isFollowed = extent.hasChanges();
        out = new RdbOutput(
                file, extent.hasFunctions() ? tools.answers().libraries() : new byte[DumpPayload.FOOTER_SIZE]);
        export = tools.exportTo(out);
        feedKeys = new FeedKeys(parts.node().catalog());
    }

    /** Returns the number of keys. */
    long write(int databases) throws IOException {
        for (int database = 0; database < databases; database++) {
            out.select(database);
            long cursor = 0;
            do {
                cursor = writePage(database, cursor);
            } while (cursor != 0);
        }
        out.seal();
        return out.keyCount();
    }

    private long writePage(int database, long cursor) throws IOException {
        StateReads.Scanned page = waiter.await(parts.onLoop(() -> reads.scan(database, "", cursor)));
        Queue<ChangedName> unread = new ArrayDeque<>();
        for (ChangedName name : page.names()) {
            if (!feedKeys.has(name.key())) {
                unread.add(name);
            }
        }
        while (!unread.isEmpty()) {
            checkDisk();
            for (KeyState state : waiter.await(parts.onLoop(() -> reads.readSome(unread)))) {
                if (isFollowed) {
                    tools.shadows().export(state, export, tools.answers());
                } else {
                    boolean ignored = export.write(state);
                }
                if (StateExport.isLarge(state)) {
                    checkDisk();
                }
            }
        }
        return page.cursor();
    }

    /** A snapshot must not take the room that the store needs. */
    private void checkDisk() throws IOException {
        File directory = parts.directory().toFile();
        long keptBytes = Math.min(FREE_BYTES_WANTED, directory.getTotalSpace() / FREE_SHARE);
        if (directory.getUsableSpace() < keptBytes) {
            throw new IOException("the snapshot would leave less than " + keptBytes + " bytes of the disk free");
        }
    }
}
