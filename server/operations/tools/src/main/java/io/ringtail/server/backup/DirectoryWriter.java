package io.ringtail.server.backup;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.engine.io.DirectoryLockedException;
import io.ringtail.server.command.backup.BackupCommands;
import io.ringtail.server.command.backup.BackupFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes backups to a directory, while it holds the directory's lock. A follower holds that lock only during its
 * rounds, and the lock of {@code follower/} all the time, so that there is one follower. Confined to one thread.
 */
final class DirectoryWriter implements BackupPlace.Writer {
    private static final long LOCK_POLL_NANOS = 50_000_000;

    private final BackupDirectory directory;
    private final long pin = ThreadLocalRandom.current().nextLong();
    private @Nullable Closeable lock;
    private @Nullable Closeable followerLock;

    /** Every other writer adds or deletes a description, so these names tell whether one has been here. */
    private List<String> namesAtPause = List.of();

    /** Makes the directory if it is missing. */
    DirectoryWriter(BackupDirectory directory, BackupPlace.Purpose purpose, Consumer<String> out) throws IOException {
        this.directory = directory;
        maybeMakeFiles();
        try {
            if (purpose == BackupPlace.Purpose.FOLLOW) {
                followerLock = BackupDirectory.FILES.lock(
                        Files.createDirectories(directory.path().resolve("follower")));
            }
            lock = awaitLock(out);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Only their owner can read the files. */
    private void maybeMakeFiles() throws IOException {
        if (!Files.exists(directory.files())) {
            Files.createDirectories(directory.files());
            Files.setPosixFilePermissions(directory.files(), PosixFilePermissions.fromString("rwx------"));
        }
    }

    private Closeable awaitLock(Consumer<String> out) throws IOException {
        long startNanos = System.nanoTime();
        for (int attempt = 0; ; attempt++) {
            try {
                return BackupDirectory.FILES.lock(directory.path());
            } catch (DirectoryLockedException e) {
                if (System.nanoTime() - startNanos >= directory.patience().toNanos()) {
                    throw e;
                } else if (attempt == 0) {
                    out.accept("waiting for another ringtail backup that writes to " + directory);
                }
                LockSupport.parkNanos(LOCK_POLL_NANOS);
            }
        }
    }

    /** A directory that is gone is not made again, because its file system may only be unmounted. */
    @Override
    public BackupPlace.Access resume() throws IOException {
        if (lock != null) {
            return BackupPlace.Access.KEPT;
        }
        try {
            lock = BackupDirectory.FILES.lock(directory.path());
        } catch (DirectoryLockedException e) {
            return BackupPlace.Access.BUSY;
        } catch (NoSuchFileException e) {
            throw new IOException(directory + " is gone", e);
        }
        maybeMakeFiles();
        return directory.descriptionNames().equals(namesAtPause)
                ? BackupPlace.Access.KEPT
                : BackupPlace.Access.REGAINED;
    }

    @Override
    public void pause() throws IOException {
        if (lock != null) {
            try (Closeable _ = lock) {
                lock = null;
                namesAtPause = directory.descriptionNames();
            }
        }
    }

    /** {@link #store} has looked at each file. */
    @Override
    public void requireReadable(List<BackupFile> files) {}

    @Override
    public long pin() {
        return pin;
    }

    @Override
    public OptionalLong begin() {
        return OptionalLong.empty();
    }

    @Override
    public void store(SourceFile source) throws IOException {
        BackupFile file = source.file();
        Path target = directory.files().resolve(file.name());
        long size = Files.exists(target) ? Files.size(target) : 0;
        long saved = source.savedBytes();
        // A table gets its name when it is whole. A segment with another link is the node's own, and is never written.
        if (size >= file.size() && (file.isTable() || saved >= file.size())) {
            return;
        }
        boolean appends = !file.isTable()
                && saved > 0
                && size >= saved
                && Files.getAttribute(target, "unix:nlink").equals(1);
        Path temporary = target.resolveSibling(file.name() + ".tmp");
        Files.deleteIfExists(temporary);
        if (appends) {
            copy(source, saved, target);
            return;
        }
        if (!source.linkAs(temporary)) {
            copy(source, 0, temporary);
        }
        Files.move(temporary, target, ATOMIC_MOVE);
    }

    private static void copy(SourceFile source, long from, Path target) throws IOException {
        long size = source.file().size();
        try (FileChannel file = FileChannel.open(target, CREATE, WRITE)) {
            file.position(from);
            for (long at = from; at < size; at += BackupCommands.CHUNK_BYTES) {
                Channels.newOutputStream(file).write(source.read(at, Math.min(size, at + BackupCommands.CHUNK_BYTES)));
            }
            file.force(true);
        }
    }

    @Override
    public void save(String name, byte[] description) throws IOException {
        BackupDirectory.FILES.syncDirectory(directory.files());
        directory.description(name).write(description);
    }

    @Override
    public void prune(List<String> descriptions, Predicate<String> isNeeded) throws IOException {
        for (String name : descriptions) {
            Files.deleteIfExists(directory.path().resolve(name));
        }
        BackupDirectory.FILES.syncDirectory(directory.path());
        for (Path file : BackupDirectory.FILES.list(directory.files())) {
            String name = file.getFileName().toString();
            if (!isNeeded.test(name) && name.matches(BackupFile.NAME_PATTERN + "(\\.tmp)?")) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (Closeable _ = followerLock;
                Closeable _ = lock) {
            followerLock = null;
            lock = null;
        }
    }
}
