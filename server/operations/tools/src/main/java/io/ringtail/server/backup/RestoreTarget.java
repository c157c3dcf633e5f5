package io.ringtail.server.backup;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ringtail.engine.io.FileTrees;
import io.ringtail.engine.io.LocalFileSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The directory that a {@link Restore} fills. The restore works in {@code restoring/} there, whose lock it holds, and
 * moves its result up at the end. A restore that was stopped at any point before its last move leaves only what the
 * next one recognizes and deletes. Confined to one thread.
 */
final class RestoreTarget implements Closeable {
    private static final String SCRATCH = "restoring";
    private static final String RESULT = "new";

    /** Lists the names that are being moved up, one on each line. */
    private static final String MOVES = "moves";

    /** What a restore makes in {@code restoring/}. A folder of that name with anything else is the operator's. */
    private static final String SCRATCH_NAMES = "new|files|late|finished|moves(\\.tmp)?|LOCK|[0-9a-f]{12}";

    private static final int ROOT = 0;

    private final Path path;
    private final Path scratch;

    /** The target, or its nearest parent that was there before the restore. */
    private final Path existing;

    private final Closeable lock;

    /** @param path missing, empty, or with the remains of a restore that was stopped */
    RestoreTarget(Path path) throws IOException {
        this.path = path;
        scratch = path.resolve(SCRATCH);
        Path found = path.toAbsolutePath().normalize();
        while (!Files.exists(found) && found.getParent() != null) {
            found = found.getParent();
        }
        existing = found;
        Files.createDirectories(path);
        var _ = remains();
        lock = BackupDirectory.FILES.lock(Files.createDirectories(scratch));
        try {
            for (Path moved : remains()) {
                FileTrees.delete(moved);
            }
            BackupDirectory.FILES.syncDirectory(path);
            clearScratch(Set.of(LocalFileSystem.LOCK_FILE));
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** What a stopped restore has moved up already. Throws if the target holds anything else. */
    private List<Path> remains() throws IOException {
        boolean hasScratch = Files.isDirectory(scratch, NOFOLLOW_LINKS)
                && children(scratch).stream().allMatch(child -> name(child).matches(SCRATCH_NAMES));
        // Once all is moved the result is whole, and a server may have written to it since.
        boolean isHalfMoved = hasScratch
                && Files.exists(scratch.resolve(MOVES))
                && Files.exists(result())
                && !children(result()).isEmpty();
        List<String> moves = isHalfMoved ? Files.readAllLines(scratch.resolve(MOVES)) : List.of();
        List<Path> moved = new ArrayList<>();
        for (Path child : children(path)) {
            if (moves.contains(name(child))) {
                moved.add(child);
            } else if (!name(child).equals("lost+found")
                    && !(hasScratch && name(child).equals(SCRATCH))) {
                throw new IOException(path + " is not empty");
            }
        }
        return moved;
    }

    /** For files that the restore needs only while it runs. */
    Path scratch() {
        return scratch;
    }

    /** Its content becomes that of the target. */
    Path result() {
        return scratch.resolve(RESULT);
    }

    /**
     * Moves the result up. A manifest goes last: without it no server starts on the tables.
     *
     * @return whether the files belong to root, so that a node of another user cannot use them
     */
    boolean publish() throws IOException {
        clearScratch(Set.of(LocalFileSystem.LOCK_FILE, RESULT));
        boolean isRoots = id(result(), "uid") == ROOT && !giveToOwner();
        List<Path> all = new ArrayList<>(children(result()));
        all.sort(Comparator.comparing(child -> name(child).startsWith("manifest")));
        Path list = scratch.resolve(MOVES + ".tmp");
        Files.write(list, all.stream().map(RestoreTarget::name).toList(), CREATE_NEW, WRITE, SYNC);
        Files.move(list, scratch.resolve(MOVES), ATOMIC_MOVE);
        BackupDirectory.FILES.syncDirectory(scratch);
        for (Path child : all) {
            if (child.equals(all.getLast())) {
                BackupDirectory.FILES.syncDirectory(path);
            }
            Files.move(child, path.resolve(child.getFileName()));
        }
        BackupDirectory.FILES.syncDirectory(path);
        return isRoots;
    }

    /** Returns false if the target has no owner but root, or if root may not give files away, as on some NFS. */
    private boolean giveToOwner() throws IOException {
        int user = id(existing, "uid");
        int group = id(existing, "gid");
        if (user == ROOT) {
            return false;
        }
        List<Path> made = new ArrayList<>(FileTrees.deepestFirst(result()));
        for (Path parent = path.toAbsolutePath().normalize();
                parent != null && !parent.equals(existing);
                parent = parent.getParent()) {
            made.add(parent);
        }
        try {
            for (Path each : made) {
                Files.setAttribute(each, "unix:gid", group, NOFOLLOW_LINKS);
                Files.setAttribute(each, "unix:uid", user, NOFOLLOW_LINKS);
            }
            return true;
        } catch (FileSystemException notPermitted) {
            return false;
        }
    }

    private static int id(Path file, String kind) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:" + kind);
    }

    private void clearScratch(Set<String> spared) throws IOException {
        for (Path child : children(scratch)) {
            if (!spared.contains(name(child))) {
                FileTrees.delete(child);
            }
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        }
    }

    /** Deletes all that is unfinished. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (Files.exists(scratch.resolve(MOVES)) && !children(result()).isEmpty()) {
                for (Path moved : remains()) {
                    FileTrees.delete(moved);
                }
            }
            clearScratch(Set.of(LocalFileSystem.LOCK_FILE));
        }
        // NFS keeps a file that is deleted while it is open, and so the lock is closed first.
        FileTrees.delete(scratch);
    }
}
