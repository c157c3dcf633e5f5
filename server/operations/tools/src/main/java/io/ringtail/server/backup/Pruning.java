package io.ringtail.server.backup;

import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Deletes backups, and the files that no other backup needs. It needs no node. Confined to one thread. */
public record Pruning(BackupPlace place, Consumer<String> out) {
    /** Deletes the backups that a retention does not keep. */
    public void keep(Retention retention) throws IOException {
        // A mistyped place is refused before anything is written there.
        var _ = place.requireCatalog();
        try (BackupPlace.Writer writer = place.writer(BackupPlace.Purpose.PRUNE, out)) {
            var _ = writer.begin();
            Catalog catalog = place.catalog();
            delete(writer, catalog, retention.expired(catalog.spans(), System.currentTimeMillis()));
        }
        out.accept("backups that stay: " + place.catalog().spans().size());
    }

    /** Deletes the backup that begins at a moment. */
    public void delete(Instant first) throws IOException {
        Catalog before = place.requireCatalog();
        if (before.spans().keySet().stream().map(Instant::ofEpochMilli).noneMatch(first::equals)) {
            throw new IOException(
                    place + " has no backup that begins at " + first + "; it has " + String.join("; ", before.lines()));
        }
        try (BackupPlace.Writer writer = place.writer(BackupPlace.Purpose.PRUNE, out)) {
            var _ = writer.begin();
            delete(writer, place.catalog(), Set.of(first.toEpochMilli()));
        }
    }

    /** @param catalog as it is since the writer has begun */
    void delete(BackupPlace.Writer writer, Catalog catalog, Set<Long> firstMillis) throws IOException {
        Set<String> needed = catalog.readable().stream()
                .filter(backup -> !firstMillis.contains(backup.fromMillis()))
                .flatMap(backup -> backup.files().stream())
                .map(BackupFile::name)
                .collect(Collectors.toSet());
        boolean knowsAllNeeds = firstMillis.containsAll(catalog.archivedMillis());
        List<Long> oldestFirst = firstMillis.stream().sorted().toList();
        writer.prune(oldestFirst.stream().map(Backup::name).toList(), file -> !knowsAllNeeds || needed.contains(file));
        oldestFirst.forEach(millis -> out.accept("deleted " + catalog.line(millis)));
        if (!knowsAllNeeds) {
            out.accept("no files are deleted, because backups in an archive class may need them: see --list");
        }
    }
}
