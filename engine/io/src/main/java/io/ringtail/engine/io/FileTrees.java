package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A directory of the machine's own file system with all that is in it. Links are not followed. */
public final class FileTrees {
    private FileTrees() {}

    public static List<Path> deepestFirst(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.sorted(Comparator.reverseOrder()).toList();
        }
    }

    /** Does nothing if there is no such file. */
    public static void delete(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            for (Path each : deepestFirst(root)) {
                Files.deleteIfExists(each);
            }
        }
    }
}
