package io.ringtail.engine.io;

import java.lang.foreign.Arena;
import java.nio.file.Path;

/**
 * The system calls the JDK does not offer: reserving room for a file without changing its size, giving it back, and
 * dropping a file from the page cache.
 *
 * <p>Called by {@link LocalFileSystem}, once for some megabytes of a commit log. Where a call is missing (not Linux, or
 * access to native code denied) {@link #UNSUPPORTED} is returned, and the caller does without. Safe for concurrent use.
 */
final class NativeFiles {
    static final int OK = 0;
    static final int UNSUPPORTED = -1;
    static final int ENOSPC = 28;
    static final int EDQUOT = 122;

    private static final int EOPNOTSUPP = 95;
    private static final int O_WRONLY = 1;
    private static final int FALLOC_FL_KEEP_SIZE = 1;
    private static final int POSIX_FADV_DONTNEED = 4;

    private static final long FALLOCATE = LinuxCalls.find("fallocate");
    private static final long TRUNCATE = LinuxCalls.find("truncate");
    private static final long FADVISE = LinuxCalls.find("posix_fadvise");

    private NativeFiles() {}

    /**
     * Reserves blocks for {@code [0, size)} of an existing file; returns {@link #OK}, {@link #UNSUPPORTED} or an errno.
     */
    static int reserve(Path file, long size) {
        return outcome(LinuxCalls.callOnFile(file, O_WRONLY, FALLOCATE, FALLOC_FL_KEEP_SIZE, 0, size));
    }

    /** Cuts the file to {@code size} and frees what was reserved beyond; returns as {@link #reserve} does. */
    static int truncate(Path file, long size) {
        try (Arena arena = Arena.ofConfined()) {
            return outcome(LinuxCalls.call(TRUNCATE, arena.allocateFrom(file.toString()).address(), size, 0, 0));
        }
    }

    /** Frees the clean pages of {@code [0, size)}, and starts to write the others. If it fails, the pages stay. */
    static void dropFromCache(Path file, long size) {
        int ignored = LinuxCalls.callOnFile(file, O_WRONLY, FADVISE, 0, size, POSIX_FADV_DONTNEED);
    }

    private static int outcome(int result) {
        return result == -LinuxCalls.ENOSYS || result == -EOPNOTSUPP ? UNSUPPORTED : -result;
    }
}
