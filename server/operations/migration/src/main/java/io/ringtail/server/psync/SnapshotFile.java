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
record SnapshotFile(FollowerRun.Parts parts, FollowerRun.Tools tools, StateReads reads, Handshake.Extent extent) {

    private static final long FREE_BYTES_WANTED = 1L << 30;
    private static final int FREE_SHARE = 10;

    /** Returns the number of keys. */
    long write(FileChannel file, int databases) throws IOException {
        byte[] libraries = extent.hasFunctions() ? tools.answers().libraries() : new byte[DumpPayload.FOOTER_SIZE];
        RdbOutput out = new RdbOutput(file, libraries);
        StateExport export = new StateExport(tools, tools.answers(), out);
        for (int database = 0; extent.hasKeys() && database < databases; database++) {
            out.select(database);
            long cursor = 0;
            do {
                cursor = writePage(database, cursor, export);
            } while (cursor != 0);
        }
        out.seal();
        return out.keyCount();
    }

    private long writePage(int database, long cursor, StateExport export) throws IOException {
        OwnAnswers.Waiter waiter = tools.answers().waiter;
        StateReads.Scanned page = waiter.await(parts.onLoop(() -> reads.scan(database, "", cursor)));
        Queue<ChangedName> unread = new ArrayDeque<>(page.names());
        FeedKeys feedKeys = new FeedKeys(parts.node().catalog());
        unread.removeIf(name -> feedKeys.has(name.key()));
        while (!unread.isEmpty()) {
            checkDisk();
            for (KeyState state : waiter.await(parts.onLoop(() -> reads.readSome(unread)))) {
                if (extent.hasChanges()) {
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
