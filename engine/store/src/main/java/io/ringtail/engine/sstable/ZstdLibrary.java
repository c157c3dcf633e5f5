package io.ringtail.engine.sstable;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Loads the native code of zstd, which has to be unpacked into a directory first: the temporary one, or, where nothing
 * can be written there or run, that of a store.
 *
 * <p>A process has one library, however many stores; hence the static state. A store {@linkplain #offer offers} its
 * directory when it opens. The library is loaded at its first use, or when a store opens that compresses with it, so
 * that a start fails and not the first flush. Safe for concurrent use.
 */
final class ZstdLibrary {
    /** In a store's directory, while the library is being unpacked and loaded. */
    private static final String DIRECTORY = "native";

    private static @Nullable Path offered;
    private static volatile boolean loaded;
    private static volatile @Nullable String known;

    private ZstdLibrary() {}

    /** Names a store's directory, which is used when the temporary one will not do. */
    static synchronized void offer(Path storeDirectory) {
        offered = storeDirectory.resolve(DIRECTORY);
    }

    /**
     * Has the library loaded when this returns.
     *
     * @throws IOException when it cannot be; names the directories and the way out
     */
    static synchronized void load() throws IOException {
        try {
            loadNow();
        } catch (IOException e) {
            known = e.getMessage();
            throw e;
        }
    }

    /** {@link #load}, but what has failed once is not tried for each block again. */
    static void require() throws IOException {
        if (loaded) {
            return;
        }
        String failure = known;
        if (failure != null) {
            throw new IOException(failure);
        }
        load();
    }

    private static void loadNow() throws IOException {
        if (loaded) {
            return;
        }
        String temporary = System.getProperty("ZstdTempFolder", System.getProperty("java.io.tmpdir", "/tmp"));
        String failures = temporary + " (" + failure(Native::load) + ")";
        Path other = offered;
        if (!Native.isLoaded() && other != null) {
            failures += " nor in " + other + " (" + loadFrom(other) + ")";
        }
        if (!Native.isLoaded()) {
            throw new IOException("the native code of zstd can be unpacked and run neither in " + failures
                    + ": have one of them writable and mounted without noexec, or name another directory by"
                    + " RINGTAIL_JAVA_OPTS=-DZstdTempFolder=DIRECTORY");
        }
        loaded = true;
    }

    private static String loadFrom(Path directory) throws IOException {
        Files.createDirectories(directory);
        try {
            return failure(() -> Native.load(directory.toFile()));
        } finally {
            // Once it is loaded the file is not needed any more. One may be left of a process that was killed just
            // then.
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        }
    }

    /** Why loading has failed, in a line; empty when it has not. */
    private static String failure(Runnable loading) {
        try {
            loading.run();
            return "";
        } catch (LinkageError e) {
            String message = String.valueOf(e.getMessage());
            return message.lines().findFirst().orElse("").replaceFirst("^.*\\.so: ", "");
        }
    }
}
