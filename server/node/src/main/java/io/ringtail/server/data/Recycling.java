package io.ringtail.server.data;

import io.ringtail.cluster.register.TopologyFile;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.FileTrees;
import io.ringtail.engine.io.LocalFileSystem;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Empties the data directory of a node that was removed from its cluster. Called by {@code ringtail recycle}. */
public final class Recycling {
    private static final Set<String> SPARED = Set.of(TopologyFile.NAME, LocalFileSystem.LOCK_FILE, "lost+found");

    private Recycling() {}

    /**
     * Returns false, and changes nothing, if the directory is missing or of any other node.
     *
     * @throws IOException also if a server uses the directory
     */
    public static boolean emptyIfRemoved(Path directory) throws IOException {
        FileSystem files = new LocalFileSystem();
        if (!TopologyFile.tellsOfRemoval(files, directory)) {
            return false;
        }
        try (Closeable lock = files.lock(directory)) {
            for (Path child : contents(directory)) {
                FileTrees.delete(child);
            }
            // The topology goes last. Until then a server refuses the remains, and another run deletes them.
            files.syncDirectory(directory);
            files.delete(directory.resolve(TopologyFile.NAME));
            files.syncDirectory(directory);
        }
        return true;
    }

    private static List<Path> contents(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(child -> !SPARED.contains(child.getFileName().toString()))
                    .toList();
        }
    }
}
