package io.ringtail.server.backup;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.server.backup.BackupPlace.Purpose;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import io.ringtail.server.data.NodeFile;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Backups in a directory of this machine, with the files as their nodes wrote them. Immutable.
 *
 * @param patience for how long a writer waits for another
 */
public record BackupDirectory(Path path, Duration patience) implements BackupPlace {
    static final FileSystem FILES = new LocalFileSystem();

    /** A directory whose writer does not wait for another. */
    public BackupDirectory(Path path) {
        this(path, Duration.ZERO);
    }

    Path files() {
        return path.resolve("files");
    }

    NodeFile description(String name) {
        return new NodeFile(FILES, path, 0, name, "RBAK", true);
    }

    @Override
    public Catalog catalog() throws IOException {
        if (!Files.isDirectory(files())) {
            throw new IOException(path + " is no directory of backups");
        }
        List<Backup> all = new ArrayList<>();
        for (String name : descriptionNames()) {
            byte[] description = description(name).read();
            // The writer may have deleted an old backup since the listing.
            if (description.length > 0 || Files.exists(path.resolve(name))) {
                all.add(Backup.decode(description, path.resolve(name), Backup::read));
            }
        }
        all.sort(Comparator.comparingLong(Backup::fromMillis));
        return new Catalog(all, List.of());
    }

    List<String> descriptionNames() throws IOException {
        return FILES.list(path).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches(Backup.NAME_PATTERN))
                .sorted()
                .toList();
    }

    @Override
    public Path localFiles(List<BackupFile> files, Path scratch) {
        return files();
    }

    @Override
    public Writer writer(Purpose purpose, Consumer<String> out) throws IOException {
        return new DirectoryWriter(this, purpose, out);
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return path.toString();
    }
}
