package io.ringtail.server.backup;

import io.ringtail.engine.StoreBackups.Item;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.server.data.NodeFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The backups of one cluster, which share their tables and segments. A backup's own file is written last, so one that
 * was interrupted does not count. Any number of readers may work beside the one writer that has the {@link #lock}.
 */
public final class BackupDirectory {
    static final FileSystem FILES = new LocalFileSystem();

    /** A file that is larger could not be read back. */
    private static final int DESCRIPTION_BYTES_MAX = 60 << 20;

    private final Path path;

    public BackupDirectory(Path path) {
        this.path = path;
    }

    /** Makes the directory if it is missing. Only their owner can read the files. */
    public Closeable lock() throws IOException {
        if (!Files.exists(items())) {
            Files.createDirectories(items());
            Files.setPosixFilePermissions(items(), PosixFilePermissions.fromString("rwx------"));
        }
        return FILES.lock(path);
    }

    private Path items() {
        return path.resolve("files");
    }

    Path file(long nodeId, boolean isTable, Item item) {
        return items().resolve(String.format(
                Locale.ROOT, "%012x-%012d-%016x.%s", nodeId, item.id(), item.mark(), isTable ? "sst" : "rtl"));
    }

    private NodeFile description(String name) {
        return new NodeFile(FILES, path, 0, name, "RBAK", true);
    }

    private static String name(Backup backup) {
        return backup.fromMillis() + ".backup";
    }

    /** The oldest first. */
    public List<Backup> backups() throws IOException {
        if (!Files.isDirectory(items())) {
            throw new IOException(path + " is no directory of backups");
        }
        List<Backup> all = new ArrayList<>();
        for (Path file : FILES.list(path)) {
            String name = file.getFileName().toString();
            if (name.matches("\\d+\\.backup")) {
                all.add(Backup.decode(description(name).read(), file, Backup::read));
            }
        }
        all.sort(Comparator.comparingLong(Backup::fromMillis));
        return all;
    }

    /** The backup that has a moment; for null the newest one. */
    public Backup find(@Nullable Instant moment) throws IOException {
        List<Backup> all = backups();
        for (Backup backup : all.reversed()) {
            if (moment == null || (!moment.isBefore(Instant.ofEpochMilli(backup.fromMillis()))
                    && moment.isBefore(Instant.ofEpochMilli(backup.throughMillis() + 1)))) {
                return backup;
            }
        }
        throw new IOException(path + " has no backup" + (all.isEmpty() ? "" : " of " + moment + "; it has "
                + all.stream().map(Backup::toString).collect(Collectors.joining("; "))));
    }

    /** Returns false, and saves nothing, if it has grown too large. */
    boolean save(Backup backup) throws IOException {
        byte[] bytes = backup.encode();
        if (bytes.length <= DESCRIPTION_BYTES_MAX) {
            FILES.syncDirectory(items());
            description(name(backup)).write(bytes);
        }
        return bytes.length <= DESCRIPTION_BYTES_MAX;
    }

    /** Deletes all but the newest backups, and then the files that no backup needs. */
    void keep(int count) throws IOException {
        List<Backup> all = backups();
        while (all.size() > count) {
            Files.delete(path.resolve(name(all.removeFirst())));
        }
        FILES.syncDirectory(path);
        Set<Path> needed = new HashSet<>();
        for (NodeCopy node : all.stream().flatMap(backup -> backup.nodes().stream()).toList()) {
            node.checkpoint().tables().forEach(table -> needed.add(file(node.nodeId(), true, table)));
            node.segments().forEach(segment -> needed.add(file(node.nodeId(), false, segment)));
        }
        for (Path file : FILES.list(items())) {
            if (!needed.contains(file) && file.getFileName().toString().matches("[0-9a-f-]{42}\\.(sst|rtl)(\\.tmp)?")) {
                Files.delete(file);
            }
        }
    }
}
