package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A thread of this process as the operating system sees it, for those that are not Java's, such as the JVM's own. There
 * are none where there is no {@code /proc}.
 *
 * @param id the system's number for it
 */
public record SystemThread(int id) {
    private static final Path THREADS = Path.of("/proc/self/task");

    /** Those that run now and whose name begins so; the system keeps 15 characters of each. */
    public static List<SystemThread> named(String prefix) throws IOException {
        List<SystemThread> named = new ArrayList<>();
        if (Files.isDirectory(THREADS)) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
                for (Path thread : threads) {
                    if (read(thread.resolve("comm")).startsWith(prefix)) {
                        named.add(new SystemThread(Integer.parseInt(thread.getFileName().toString())));
                    }
                }
            }
        }
        return named;
    }

    /**
     * {@link ThreadNice#yieldToOthers} for this one, and for those that it will start.
     *
     * @return whether the system agreed
     */
    public boolean yieldToOthers(int nice) {
        return ThreadNice.set(id, nice);
    }

    /** Empty for a thread that has ended: its file is gone, or cannot be read any more. */
    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
