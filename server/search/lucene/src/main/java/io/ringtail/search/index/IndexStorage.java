package io.ringtail.search.index;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.lucene.store.Directory;

/** Where the files of indexes lie: on the disk, or on the heap for a simulation. Safe for concurrent use. */
sealed interface IndexStorage {
    List<String> names() throws IOException;

    /** Creates the directory if there is none. The caller closes it. */
    Directory open(String name) throws IOException;

    void delete(String name) throws IOException;

    record OnDisk(Path root, AtomicLong freeCacheBytes) implements IndexStorage {
        @Override
        public List<String> names() throws IOException {
            if (!Files.isDirectory(root)) {
                return List.of();
            }
            try (Stream<Path> entries = Files.list(root)) {
                return entries.map(entry -> entry.getFileName().toString())
                        .sorted()
                        .toList();
            }
        }

        @Override
        public Directory open(String name) throws IOException {
            return Directories.onDisk(path(name), freeCacheBytes);
        }

        @Override
        public void delete(String name) throws IOException {
            if (Files.notExists(path(name))) {
                return;
            }
            try (Stream<Path> tree = Files.walk(path(name))) {
                for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }

        private Path path(String name) {
            if (name.isEmpty() || name.equals(".") || name.equals("..") || name.contains("/")) {
                throw new IllegalArgumentException("not the name of a directory: " + name);
            }
            return root.resolve(name);
        }
    }

    final class InMemory implements IndexStorage {
        private final Map<String, Directory> directories = new ConcurrentHashMap<>();

        @Override
        public List<String> names() {
            return directories.keySet().stream().sorted().toList();
        }

        @Override
        public Directory open(String name) {
            return directories.computeIfAbsent(name, _ -> Directories.inMemory());
        }

        @Override
        public void delete(String name) {
            directories.remove(name);
        }
    }
}
