package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Names the time for which Linux has had a file system mounted without a break; see {@link FileSystem#mount}.
 *
 * <p>The boot id tells a restart of the machine. A disk can also be lost and attached again while the machine runs.
 * Then its file system gets a new directory in {@code /sys/fs}, as ext4 and XFS do. The id of the mount itself would
 * not do: a container gets a new one whenever it starts, although the page cache is the same.
 */
final class MountIdentity {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private MountIdentity() {}

    /** Returns 0 on a system that has no boot id. */
    static long of(Path directory) throws IOException {
        if (!Files.isReadable(BOOT_ID)) {
            return 0;
        }
        long identity = superblock(directory);
        for (byte each : Files.readAllBytes(BOOT_ID)) {
            identity = (identity + each) * MIXER;
        }
        return identity | 1;
    }

    /** The inode of the file system's directory in {@code /sys/fs}; 0 if it has none. */
    private static long superblock(Path directory) throws IOException {
        long device = (long) Files.getAttribute(directory, "unix:dev");
        long major = (device >>> 8) & 0xFFF;
        long minor = (device & 0xFF) | ((device >>> 12) & 0xFFF00);
        Path block = Path.of("/sys/dev/block", major + ":" + minor);
        if (!Files.exists(block)) {
            return 0;
        }
        String name = String.valueOf(block.toRealPath().getFileName());
        for (String type : new String[] {"ext4", "xfs", "f2fs"}) {
            Path entry = Path.of("/sys/fs", type, name);
            if (Files.exists(entry)) {
                return (long) Files.getAttribute(entry, "unix:ino");
            }
        }
        return 0;
    }
}
