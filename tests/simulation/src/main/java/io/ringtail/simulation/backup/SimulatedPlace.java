package io.ringtail.simulation.backup;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.server.backup.BackupPlace;
import io.ringtail.server.backup.Catalog;
import io.ringtail.server.backup.SourceFile;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.backup.BackupFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Backups on a simulated disk, with one writer that never fails. Confined to the world's thread. */
final class SimulatedPlace implements BackupPlace, BackupPlace.Writer {
    static final Path FILES = Path.of("/backup");

    private final Map<String, byte[]> files = new HashMap<>();
    private final SortedMap<String, Backup> backups = new TreeMap<>();
    private long pin;

    /** A new disk that has the files of a backup in {@link #FILES}. */
    SimulatedFileSystem diskWith(Backup backup) throws IOException {
        SimulatedFileSystem disk = new SimulatedFileSystem();
        disk.createDirectories(FILES);
        for (BackupFile file : backup.files()) {
            disk.overwrite(FILES.resolve(file.name()), Objects.requireNonNull(files.get(file.name())));
        }
        return disk;
    }

    @Override
    public Catalog catalog() {
        return new Catalog(List.copyOf(backups.values()), List.of());
    }

    @Override
    public Path localFiles(List<BackupFile> wanted, Path scratch) {
        throw new UnsupportedOperationException("the files are on no real disk");
    }

    @Override
    public Writer writer(Purpose purpose, Consumer<String> out) {
        return this;
    }

    @Override
    public long pin() {
        return pin;
    }

    @Override
    public OptionalLong begin() {
        return OptionalLong.of(pin++);
    }

    @Override
    public void store(SourceFile source) throws IOException {
        BackupFile file = source.file();
        byte[] known = files.get(file.name());
        if (known == null || known.length < file.size()) {
            files.put(file.name(), source.read(0, file.size()));
        }
    }

    @Override
    public void requireReadable(List<BackupFile> stored) {}

    @Override
    public Access resume() {
        return Access.KEPT;
    }

    @Override
    public void save(String name, byte[] description) throws IOException {
        backups.put(name, Backup.decode(description, name, Backup::read));
    }

    @Override
    public void prune(List<String> descriptions, Predicate<String> isNeeded) {
        descriptions.forEach(backups::remove);
        files.keySet().removeIf(isNeeded.negate());
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "the simulated location";
    }
}
