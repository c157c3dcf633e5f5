package io.ringtail.engine.io;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;

/**
 * What Linux knows of a file and its file system, and the JDK does not tell. Each method has an answer for a system that
 * lacks the call. Safe for concurrent use.
 */
final class FileStatus {
    private static final long STATX = LinuxCalls.find("statx");
    private static final long STATFS = LinuxCalls.find("statfs");
    private static final long IOCTL = LinuxCalls.find("ioctl");

    private static final int AT_FDCWD = -100;
    private static final int O_RDONLY = 0;
    private static final int STATX_BLOCKS = 0x400;
    private static final int STATX_BLOCKS_OFFSET = 48;
    private static final int STATX_MNT_ID_UNIQUE = 0x4000;
    private static final int STATX_MNT_ID_OFFSET = 144;
    private static final int BLOCK_BYTES = 512;
    private static final long BTRFS_IOC_FS_INFO = 0x8400941FL;
    private static final int BTRFS_FSID_OFFSET = 16;

    /** Enough for the largest of the three structures. */
    private static final int RESULT_BYTES = 1024;

    private FileStatus() {}

    /** The bytes that the file takes from the disk; 0 if unknown. */
    static long allocatedBytes(Path file) {
        return BLOCK_BYTES * statx(file, STATX_BLOCKS, STATX_BLOCKS_OFFSET);
    }

    /** The id that no other mount gets until the machine restarts; 0 before Linux 6.8. */
    static long uniqueMountId(Path file) {
        return statx(file, STATX_MNT_ID_UNIQUE, STATX_MNT_ID_OFFSET);
    }

    private static long statx(Path file, int field, int offset) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            long name = arena.allocateFrom(file.toString()).address();
            boolean isTold = LinuxCalls.call(STATX, AT_FDCWD, name, 0, field, result.address()) == 0
                    && (result.get(JAVA_INT, 0) & field) != 0;
            return isTold ? result.get(JAVA_LONG, offset) : 0;
        }
    }

    /** The magic number of the file system's type, as in {@code statfs(2)}; 0 if unknown. */
    static int fileSystemType(Path file) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            long name = arena.allocateFrom(file.toString()).address();
            return LinuxCalls.call(STATFS, name, result.address(), 0, 0) == 0 ? (int) result.get(JAVA_LONG, 0) : 0;
        }
    }

    /** The id of the btrfs that the directory is on. */
    static Optional<UUID> btrfsId(Path directory) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            int outcome = LinuxCalls.callOnFile(directory, O_RDONLY, IOCTL, BTRFS_IOC_FS_INFO, result.address(), 0);
            var id = result.asSlice(BTRFS_FSID_OFFSET).asByteBuffer();
            return outcome == 0 ? Optional.of(new UUID(id.getLong(), id.getLong())) : Optional.empty();
        }
    }
}
