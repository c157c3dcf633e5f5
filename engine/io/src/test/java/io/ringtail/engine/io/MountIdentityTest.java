package io.ringtail.engine.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mounts real file systems. A test is skipped where that is not allowed, or a program is missing. */
@EnabledOnOs(OS.LINUX)
class MountIdentityTest {
    private static final Path SYS = Path.of("/sys");

    @TempDir
    Path directory;

    private final Deque<Path> mounted = new ArrayDeque<>();

    private static void runOrSkip(Object... words) throws InterruptedException {
        List<String> command = Stream.of(words).map(String::valueOf).toList();
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            List<String> said = process.inputReader().lines().toList();
            assumeTrue(process.waitFor() == 0, command + ": " + said);
        } catch (IOException e) {
            abort(e.getMessage());
        }
    }

    private Path mount(String name, Object... source) throws Exception {
        Path point = Files.createDirectories(directory.resolve(name));
        List<Object> command = new ArrayList<>(List.of("mount"));
        command.addAll(List.of(source));
        command.add(point);
        runOrSkip(command.toArray());
        mounted.push(point);
        return point;
    }

    @AfterEach
    void unmountAll() throws InterruptedException {
        while (!mounted.isEmpty()) {
            runOrSkip("umount", mounted.pop());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "btrfs"})
    void diskIsTheSameInAnotherContainerAndAnotherWhenItIsMountedAnew(String type) throws Exception {
        Path image = directory.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(128 << 20);
        }
        runOrSkip("mkfs." + type, "-q", image);
        Path disk = mount("disk", "-o", "loop", image);
        long first = MountIdentity.of(disk);
        assertThat(MountIdentity.of(mount("container", "--bind", disk)))
                .isNotZero()
                .isEqualTo(first);

        unmountAll();
        // A mount namespace that another test has made meanwhile would keep the file system mounted.
        runOrSkip("sh", "-c", "! losetup -j \"$0\" | grep .", image);
        assertThat(MountIdentity.of(mount("disk", "-o", "loop", image))).isNotIn(0L, first);
    }

    @Test
    void overlayIsKnownByItsMountAlone() throws Exception {
        for (String name : List.of("lower", "upper", "work")) {
            Files.createDirectory(directory.resolve(name));
        }
        String options = "lowerdir=@/lower,upperdir=@/upper,workdir=@/work".replace("@", directory.toString());
        Path overlay = mount("overlay", "-t", "overlay", "-o", options, "overlay");
        assertThat(MountIdentity.of(overlay, SYS, 0)).as("on an old kernel").isZero();

        assumeTrue(FileStatus.uniqueMountId(overlay) != 0, "this kernel has no unique ids of mounts");
        long first = MountIdentity.of(overlay);
        assertThat(MountIdentity.of(overlay)).isNotZero().isEqualTo(first);
        unmountAll();
        assertThat(MountIdentity.of(mount("overlay", "-t", "overlay", "-o", options, "overlay")))
                .isNotIn(0L, first);
    }

    @Test
    void fileSystemInMemoryNeedsOnlyTheBootId() throws Exception {
        Path memory = mount("memory", "-t", "tmpfs", "tmpfs");
        assertThat(MountIdentity.of(memory, directory.resolve("no-sys"), 0))
                .isNotZero()
                .isEqualTo(MountIdentity.of(mount("container", "--bind", memory)));
    }

    @Test
    void withoutSysOnlyTheIdOfTheMountTells() throws IOException {
        // The source tree is on a disk also where temporary files are in memory.
        Path disk = Path.of(".");
        assumeTrue(!Files.getFileStore(disk).type().equals("tmpfs"));
        Path noSys = directory.resolve("no-sys");
        assertThat(MountIdentity.of(disk, noSys, 0)).isZero();
        assertThat(MountIdentity.of(disk, noSys, 7)).isNotIn(0L, MountIdentity.of(disk, noSys, 8));
    }
}
