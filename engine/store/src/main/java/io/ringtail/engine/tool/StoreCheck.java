package io.ringtail.engine.tool;

import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.CommitLogOptions;
import io.ringtail.engine.commitlog.CommitLogRepair;
import io.ringtail.engine.commitlog.LogCheck;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.ChunkFile;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.manifest.Manifest;
import io.ringtail.engine.manifest.ManifestState;
import io.ringtail.engine.sstable.BlockCache;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableContext;
import io.ringtail.engine.sstable.SstableFiles;
import io.ringtail.engine.sstable.SstableVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads every byte of one store: manifest, tables, commit log, archived log and spills. It compares them with their
 * checksums, and of tables also order, counts and filters. No damage ends the check. The caller holds the directory's
 * lock. Confined to one thread.
 */
public final class StoreCheck {
    private final FileSystem files;
    private final Path directory;
    private final CheckReport report;

    /** Null if the manifest is damaged or missing. */
    private @Nullable ManifestState manifest;

    /** The spills that the log names; null if the log cannot tell. */
    private @Nullable SortedSet<Long> spills;

    private long entryCount;

    private StoreCheck(FileSystem files, Path directory, CheckReport report) {
        this.files = files;
        this.directory = directory;
        this.report = report;
    }

    /** Returns the id of the store's node, unless the manifest is damaged. */
    public static OptionalLong run(FileSystem files, Path directory, CheckReport report) throws IOException {
        StoreCheck check = new StoreCheck(files, directory, report);
        report.read(check::readManifest);
        report.read(check::readTables);
        report.read(check::readLog);
        report.read(check::readArchive);
        report.read(check::readSpills);
        ManifestState state = check.manifest;
        return state == null
                ? OptionalLong.empty()
                : OptionalLong.of(state.attributes().getOrDefault(ManifestState.ATTRIBUTE_NODE_ID, 0L));
    }

    /** Whether a start would open a store in this directory, or refuse its remains, and not make a new one. */
    public static boolean hasStore(FileSystem files, Path directory) throws IOException {
        return list(files, directory).stream().anyMatch(OfflineStore::isManifest)
                || !list(files, directory.resolve("tables")).isEmpty()
                || !list(files, directory.resolve("log")).isEmpty();
    }

    private static List<Path> list(FileSystem files, Path directory) throws IOException {
        return files.exists(directory) ? files.list(directory) : List.of();
    }

    private void readManifest() throws IOException {
        manifest = Manifest.open(files, directory).map(Manifest::state).orElse(null);
        if (manifest == null) {
            report.addDamages(List.of(directory + " has data but no manifest"));
        }
    }

    private void readTables() throws IOException {
        Path tables = directory.resolve("tables");
        Collection<Long> ids = manifest != null
                ? manifest.tables()
                : list(files, tables).stream()
                        .map(SstableFiles::fileId)
                        .filter(id -> id >= 0)
                        .toList();
        SstableContext context = new SstableContext(
                files, new BlockCache(0), Runnable::run, (_, e) -> report.addDamages(List.of(e.toString())));
        for (long id : ids) {
            report.read(() -> {
                Sstable table = Sstable.open(context, SstableFiles.path(tables, id), id);
                try {
                    entryCount += SstableVerifier.verify(table);
                } finally {
                    table.release();
                }
            });
        }
        report.say(directory + ": " + ids.size() + " tables with " + entryCount + " entries, and the commit log");
    }

    private void readLog() throws IOException {
        Path log = directory.resolve("log");
        List<String> damages = CommitLogRepair.repair(files, log, true).damages();
        report.addDamages(damages);
        ManifestState state = manifest;
        if (damages.isEmpty() && state != null) {
            LogPosition from = new LogPosition(state.logSegment(), state.logOffset());
            long end = Math.max(from.toLong(), state.attributes().getOrDefault(ManifestState.ATTRIBUTE_LOG_END, 0L));
            CommitLogOptions options =
                    CommitLogOptions.of(state.storeId(), null).withDurableUntil(LogPosition.of(end));
            spills = LogCheck.rehearseStart(files, log, options, from);
        }
    }

    /** Each segment by itself: the archive may have gaps, which the next backup reports. */
    private void readArchive() throws IOException {
        Path archive = directory.resolve("archive");
        if (files.exists(archive)) {
            var segments = ArchivedLog.segments(files, archive);
            for (var segment : segments.entrySet()) {
                report.read(() ->
                        report.addDamages(CommitLogRepair.damagesOf(files, segment.getValue(), segment.getKey())));
            }
            report.say(archive + ": " + segments.size() + " segments");
        }
    }

    private void readSpills() throws IOException {
        Path folder = directory.resolve("spill");
        SortedSet<Path> found = new TreeSet<>(list(files, folder));
        List<Path> needed = spills == null
                ? List.copyOf(found)
                : spills.stream()
                        .map(number -> folder.resolve(number.toString()))
                        .toList();
        for (Path spill : needed) {
            report.read(() -> readChunks(spill));
            found.remove(spill);
        }
        if (!needed.isEmpty()) {
            report.say(folder + ": " + needed.size() + " spills");
        }
        for (Path unused : found) {
            report.say(unused + " is left over from a long command; the next start deletes it");
        }
    }

    private void readChunks(Path spill) throws IOException {
        ChunkFile chunks = ChunkFile.open(files, spill, Runnable::run);
        try {
            for (int number = 0; number < chunks.count(); number++) {
                byte[] ignored = chunks.read(number);
            }
        } finally {
            boolean ignored = chunks.leave();
        }
    }
}
