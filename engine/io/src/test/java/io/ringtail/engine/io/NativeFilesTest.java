package io.ringtail.engine.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class NativeFilesTest {
    private static final int ENOENT = 2;
    private static final int EFBIG = 27;

    @TempDir
    Path directory;

    @Test
    void reservedRoomIsTakenFromTheDiskAndNotSeenInTheSize() throws Exception {
        Path file = Files.createFile(directory.resolve("größe"));
        assertThat(NativeFiles.reserve(file, 1 << 20)).isEqualTo(NativeFiles.OK);
        assertThat(Files.size(file)).isZero();
        assertThat(blocks(file)).isEqualTo((1 << 20) / 512);
        assertThat(NativeFiles.truncate(file, 0)).isEqualTo(NativeFiles.OK);
        assertThat(blocks(file)).isZero();
    }

    @Test
    void errorsAreThoseOfTheSystem() throws Exception {
        Path missing = directory.resolve("missing");
        assertThat(NativeFiles.reserve(missing, 1)).isEqualTo(ENOENT);
        assertThat(NativeFiles.truncate(missing, 1)).isEqualTo(ENOENT);
        Path file = Files.createFile(directory.resolve("file"));
        assertThat(NativeFiles.reserve(file, Long.MAX_VALUE)).isEqualTo(EFBIG);
    }

    /** How many blocks of 512 bytes a file takes up. */
    private static int blocks(Path file) throws Exception {
        Process stat = new ProcessBuilder("stat", "-c", "%b", file.toString()).start();
        try (var output = stat.inputReader()) {
            return Integer.parseInt(output.readLine().strip());
        }
    }
}
