package io.ringtail.engine.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Names the time for which Linux has had a file system mounted without a break; see {@link FileSystem#mount}.
 *
 * <p>The boot id tells a restart of the machine. A disk can also be lost and attached again while the machine runs. So
 * the identity needs a second number, which changes then. The first of these that exists is taken:
 *
 * <ol>
 *   <li>None is needed for a file system in memory: a new mount of it is empty.
 *   <li>The inode of a directory that the kernel makes in {@code /sys} when it first mounts the file system. It outlasts
 *       containers, as the page cache does.
 *   <li>The unique id of the mount. A container or a systemd unit gets a new one whenever it starts, so it may tell of a
 *       power cut that was none. That costs a comparison with the other replicas.
 * </ol>
 *
 * <p>Without a second number the identity is unknown, and every unclean stop counts as a power cut.
 */
final class MountIdentity {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final long MIXER = 0x9E3779B97F4A7C15L;

    private static final int TMPFS = 0x01021994;
    private static final int RAMFS = 0x858458F6;
    private static final int BTRFS = 0x9123683E;
    private static final int CEPHFS = 0x00C36400;

    private MountIdentity() {}

    /** Returns 0 if a new mount could not be told from this one. */
    static long of(Path directory) throws IOException {
        return of(directory, Path.of("/sys"), FileStatus.uniqueMountId(directory));
    }

    /** @param mountId 0 if the kernel has no unique ones */
    static long of(Path directory, Path sys, long mountId) throws IOException {
        int type = FileStatus.fileSystemType(directory);
        // A client of CephFS that was evicted may drop its unsynced writes and go on in the same mount.
        if (!Files.isReadable(BOOT_ID) || type == CEPHFS) {
            return 0;
        }
        if (type == TMPFS || type == RAMFS) {
            return withBootId(0);
        }
        for (Path entry : superblockEntries(directory, type, sys)) {
            if (Files.exists(entry)) {
                return withBootId((long) Files.getAttribute(entry, "unix:ino"));
            }
        }
        // Negative, so that it equals no inode.
        return mountId == 0 ? 0 : withBootId(-mountId);
    }

    private static long withBootId(long number) throws IOException {
        long identity = number;
        for (byte each : Files.readAllBytes(BOOT_ID)) {
            identity = (identity + each) * MIXER;
        }
        // Setting the lowest bit makes it differ from 0.
        return identity | 1;
    }

    /** Where the file system may have its directory in {@code /sys}. */
    private static List<Path> superblockEntries(Path directory, int type, Path sys) throws IOException {
        if (type == BTRFS) {
            return FileStatus.btrfsId(directory).stream()
                    .map(id -> sys.resolve("fs/btrfs/" + id + "/allocation"))
                    .toList();
        }
        long device = (long) Files.getAttribute(directory, "unix:dev");
        long major = (device >>> 8) & 0xFFF;
        String number = major + ":" + ((device & 0xFF) | ((device >>> 12) & 0xFFF00));
        if (major == 0) {
            // NFS and FUSE have no disk, and so have a "backing device" of their own. That of a disk outlasts mounts.
            return List.of(sys.resolve("class/bdi/" + number));
        }
        Path block = sys.resolve("dev/block/" + number);
        List<Path> entries = new ArrayList<>();
        if (Files.exists(block)) {
            for (String name : List.of("ext4", "xfs", "f2fs")) {
                entries.add(sys.resolve("fs/" + name + "/" + block.toRealPath().getFileName()));
            }
        }
        return entries;
    }
}
