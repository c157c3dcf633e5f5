package io.ringtail.server.backup;

import io.ringtail.engine.StoreBackups;
import io.ringtail.engine.commitlog.ArchivedLog;
import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.sstable.BlockCache;
import io.ringtail.engine.sstable.Sstable;
import io.ringtail.engine.sstable.SstableContext;
import io.ringtail.engine.sstable.SstableVerifier;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.command.backup.NodeCopy;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads all backups of a place without restoring them: every block of every table, and every frame of the logs, which
 * must have no gap. It goes on after damage, so that the operator learns which backups are whole. Files of a bucket
 * pass through a temporary directory one at a time. Confined to one thread.
 */
public final class Verification implements Closeable {
    private interface Check {
        void run(Path file) throws IOException;
    }

    private final BackupPlace place;
    private final Path scratch = Files.createTempDirectory("ringtail-verify-");
    private final SstableContext context =
            new SstableContext(BackupDirectory.FILES, new BlockCache(0), Runnable::run, (_, _) -> {});

    /** Backups share most of their tables, and each table is read once. */
    private final Map<BackupFile, Optional<String>> tableDamages = new HashMap<>();

    private long readBytes;

    /** Up to where the log that is being read has no gap. */
    private long logEnd;

    public Verification(BackupPlace place) throws IOException {
        this.place = place;
    }

    /** Tells of each backup, and throws at the end if one is damaged. */
    public void run(Consumer<String> out) throws IOException {
        Catalog catalog = place.requireCatalog();
        List<Backup> all = catalog.readable();
        catalog.archivedMillis().stream().sorted().forEach(millis -> out.accept("damaged: " + catalog.line(millis)));
        int damaged = catalog.archivedMillis().size();
        for (Backup backup : all) {
            Set<String> damages = new LinkedHashSet<>();
            for (NodeCopy copy : backup.nodes()) {
                for (BackupFile table : copy.tableFiles()) {
                    if (!tableDamages.containsKey(table)) {
                        tableDamages.put(table, damage(table, file -> checkTable(table, file)));
                    }
                    tableDamages.getOrDefault(table, Optional.empty()).ifPresent(damages::add);
                }
                checkLog(copy, damages);
            }
            out.accept((damages.isEmpty() ? "whole: " : "damaged: ") + backup);
            damages.forEach(damage -> out.accept("  " + damage));
            damaged += damages.isEmpty() ? 0 : 1;
        }
        if (damaged > 0) {
            throw new IOException(
                    "damaged backups: " + damaged + " of " + catalog.spans().size());
        }
        out.accept(String.format(Locale.ROOT, "%,d bytes verified", readBytes));
    }

    private void checkTable(BackupFile table, Path file) throws IOException {
        Sstable opened = Sstable.open(context, file, table.item().id());
        try {
            var _ = SstableVerifier.verify(opened);
        } finally {
            opened.release();
        }
        if (StoreBackups.mark(BackupDirectory.FILES, file, true) != table.item().mark()) {
            throw new CorruptionException(file, 0, "this is another table than the one that was backed up");
        }
    }

    /** Stops at the first damage, because a restore cannot go past it. */
    private void checkLog(NodeCopy copy, Set<String> damages) throws IOException {
        logEnd = copy.checkpoint().logStart();
        for (BackupFile segment : copy.segmentFiles()) {
            Optional<String> damage = damage(segment, file -> {
                logEnd = ArchivedLog.verify(
                        BackupDirectory.FILES, file, segment.item().id(), logEnd);
            });
            if (damage.isPresent()) {
                damages.add(damage.get());
                return;
            }
        }
        if (logEnd < copy.logEnd()) {
            LogPosition gap = LogPosition.of(logEnd);
            BackupFile last = copy.segmentFiles().stream()
                    .filter(segment -> segment.item().id() == gap.segmentId())
                    .findFirst()
                    .orElse(copy.segmentFiles().getFirst());
            damages.add(
                    describe(last) + " at offset " + gap.offset() + ": the frame that follows is damaged or missing");
        }
    }

    /** A failure to reach the place is no damage, and is thrown. */
    private Optional<String> damage(BackupFile file, Check check) throws IOException {
        try {
            Path local = place.localFiles(List.of(file), scratch).resolve(file.name());
            if (!Files.exists(local)) {
                return Optional.of(describe(file) + " is missing");
            }
            check.run(local);
            readBytes += file.size();
            return Optional.empty();
        } catch (CorruptionException e) {
            return Optional.of(String.valueOf(e.getMessage()).replace(e.file().toString(), describe(file)));
        } catch (DamagedObjectException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } finally {
            Files.deleteIfExists(scratch.resolve(file.name()));
        }
    }

    private String describe(BackupFile file) {
        return place + "/files/" + file.name();
    }

    @Override
    public void close() throws IOException {
        Files.delete(scratch);
    }
}
