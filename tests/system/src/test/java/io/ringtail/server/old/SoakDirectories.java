package io.ringtail.server.old;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Copies and deletes the directories of nodes that do not run. */
final class SoakDirectories {
    private SoakDirectories() {}

    static void copy(Path from, Path to) throws IOException {
        for (Path each : parentsFirst(from)) {
            Files.copy(each, to.resolve(from.relativize(each)));
        }
    }

    static void delete(Path directory) throws IOException {
        for (Path each : parentsFirst(directory).reversed()) {
            Files.delete(each);
        }
    }

    private static List<Path> parentsFirst(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.toList();
        }
    }
}
