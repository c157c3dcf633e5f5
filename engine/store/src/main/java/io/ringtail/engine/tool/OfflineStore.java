package io.ringtail.engine.tool;

import io.ringtail.engine.changes.ChangeList;
import io.ringtail.engine.commitlog.CommitLogDump;
import io.ringtail.engine.commitlog.CommitLogRepair;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.manifest.Manifest;
import io.ringtail.engine.sstable.SstableDump;
import io.ringtail.engine.sstable.SstableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A store's directory, without a running store: dumps, checks and repairs its files. Made by the command line. Confined
 * to one thread.
 *
 * <p>What changes files, and {@link #check}, which must not see them change, hold the directory's lock meanwhile.
 */
public final class OfflineStore {
    private final FileSystem files;
    private final Path directory;

    public OfflineStore(FileSystem files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    private Path logDirectory() {
        return directory.resolve("log");
    }

    private void requireStore() throws IOException {
        if (!files.exists(directory) || files.list(directory).stream().noneMatch(OfflineStore::isManifest)) {
            throw new IOException(directory + " is no data directory: it has no manifest");
        }
        Manifest.refuseNewer(files, directory);
    }

    static boolean isManifest(Path file) {
        return file.getFileName().toString().startsWith("manifest-");
    }

    /** Prints every frame of the log, and with {@code entries} every entry. */
    public void dumpLog(boolean entries, Appendable out) throws IOException {
        requireStore();
        CommitLogDump.dumpDirectory(files, logDirectory(), entries, out);
    }

    /** Makes a damaged log usable again by saving what is whole; with {@code dryRun} only says what it would do. */
    public CommitLogRepair.Report repairLog(boolean dryRun) throws IOException {
        requireStore();
        try (Closeable lock = files.lock(directory)) {
            if (!dryRun) {
                ChangeList.delete(files, directory);
            }
            return CommitLogRepair.repair(files, logDirectory(), dryRun);
        }
    }

    /** Without its manifest nobody knows which of a store's files count. */
    public boolean isManifestReadable() throws IOException {
        try {
            return Manifest.open(files, directory).isPresent();
        } catch (CorruptionException e) {
            return false;
        }
    }

    /**
     * Has a store open whose commit log keeps it from opening, whatever that costs. All whole frames are saved; the
     * damaged segments stay, under other names. For a store whose data others have: never for that of a node.
     */
    public LogAtAnyLoss repairLogAtAnyLoss() throws IOException {
        requireStore();
        try (Closeable lock = files.lock(directory)) {
            ChangeList.delete(files, directory);
            CommitLogRepair.Report report = CommitLogRepair.repairAtAnyLoss(files, logDirectory());
            return new LogAtAnyLoss(report.savedEntries(), report.lostBytes(), report.newNames());
        }
    }

    /**
     * What became of a damaged log. Immutable.
     *
     * @param savedEntries that stood in damaged segments or behind them
     * @param lostBytes that belong to no whole frame
     * @param newNames of the damaged segments
     */
    public record LogAtAnyLoss(long savedEntries, long lostBytes, List<Path> newNames) {}

    /**
     * Has a store open without a table that keeps it from opening. The file stays, under another name; what it held is
     * missing, and what it hid shows again.
     *
     * @param table a file that the store named as damaged
     * @return its new name; null, and nothing is done, when the file is no table of this store
     */
    public @Nullable Path setTableAside(Path table) throws IOException {
        try (Closeable lock = files.lock(directory)) {
            ChangeList.delete(files, directory);
            Manifest manifest = Manifest.open(files, directory).orElseThrow();
            long id = SstableFiles.fileId(table);
            if (!manifest.state().tables().contains(id) || !SstableFiles.path(directory.resolve("tables"), id).equals(table)) {
                return null;
            }
            Path aside = table.resolveSibling(table.getFileName() + ".damaged");
            if (!files.exists(aside)) {
                // The name that the manifest knows has to go last: whatever comes in between, the next start finds all
                // there is.
                files.link(table, aside);
                files.syncDirectory(directory.resolve("tables"));
            }
            manifest.install(manifest.state().withTables(List.of(id), List.of()));
            files.delete(table);
            return aside;
        }
    }

    /** Prints what a table says of itself, and with {@code entries} every entry. */
    public void dumpTable(Path file, boolean entries, Appendable out) throws IOException {
        new SstableDump(files, out).dump(file, entries);
    }

    /**
     * Runs a {@link StoreCheck}.
     *
     * @param out is told what was read
     * @return what is damaged, a line each; empty when all is well
     */
    public List<String> check(Appendable out) throws IOException {
        requireStore();
        CheckReport report = new CheckReport(out);
        try (Closeable lock = files.lock(directory)) {
            OptionalLong ignored = StoreCheck.run(files, directory, report);
        }
        return report.damages();
    }
}
