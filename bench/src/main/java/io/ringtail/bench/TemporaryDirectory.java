package io.ringtail.bench;

import io.ringtail.engine.io.FileTrees;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory for the time of a benchmark. Made by who needs it, and deleted with all it holds by {@link #close}, or
 * when the process ends before that. Safe for concurrent use.
 */
public final class TemporaryDirectory implements Closeable {
    private static final int LAST_ATTEMPTS = 50;
    private static final long LAST_ATTEMPTS_EVERY_NANOS = 20_000_000;

    private final Path path;
    private final Thread atExit = new Thread(this::deleteQuietly, "delete temporary directory");

    private TemporaryDirectory(Path path) {
        this.path = path;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** In the system's place for such directories, unless {@code java.io.tmpdir} says otherwise. */
    public static TemporaryDirectory create(String prefix) throws IOException {
        return new TemporaryDirectory(Files.createTempDirectory(prefix));
    }

    /** In {@code parent}, or in the system's place if that is null. */
    public static TemporaryDirectory create(@Nullable Path parent, String prefix) throws IOException {
        return parent == null
                ? create(prefix)
                : new TemporaryDirectory(Files.createTempDirectory(Files.createDirectories(parent), prefix));
    }

    public Path path() {
        return path;
    }

    /** Bytes of all files in it whose names end so, now. */
    public long bytes(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            return files.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .mapToLong(file -> file.toFile().length()) // 0 if it was deleted while we walked
                    .sum();
        }
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(path);
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException e) {
            return; // the process ends already, and the hook finds nothing left
        }
    }

    /**
     * What this process has started, and what writes here, ends with it. Beside other hooks: it may take a moment, so a
     * failure is tried again.
     */
    private void deleteQuietly() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        for (int attempt = 0; attempt < LAST_ATTEMPTS; attempt++) {
            try {
                FileTrees.delete(path);
                return;
            } catch (IOException | UncheckedIOException e) {
                LockSupport.parkNanos(LAST_ATTEMPTS_EVERY_NANOS); // nobody is left to be told
            }
        }
    }
}
