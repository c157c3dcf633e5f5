package io.ringtail.engine.io;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LocalWritableFileTest {
    private static final long SIZE = 256 << 10;

    @TempDir
    Path directory;

    private Path occupy(LocalWritableFile.Reserver reserver) throws IOException {
        Path path = directory.resolve("piece");
        try (WritableFile file = new LocalWritableFile(path, FileChannel.open(path, CREATE, WRITE), 0, reserver)) {
            file.occupy(SIZE);
        }
        return path;
    }

    @Test
    void roomIsTakenAlsoWhereAReservationSucceedsWithoutEffectAsOnZfs() throws IOException {
        assertThat(Files.size(occupy((_, _) -> NativeFiles.OK))).isEqualTo(SIZE);
    }

    @Test
    void nothingIsWrittenWhereAReservationTakesBlocks() throws IOException {
        Path piece = occupy(NativeFiles::reserve);
        assertThat(Files.size(piece)).isZero();
        assertThat(FileStatus.allocatedBytes(piece)).isGreaterThanOrEqualTo(SIZE);
    }

    /** The real disk is not asked: ext4 hands out every free block before it refuses, and other programs then fail. */
    @Test
    void reservationThatTheSystemRefusesSaysThatTheDiskIsFull() {
        assertThatThrownBy(() -> occupy((_, _) -> NativeFiles.ENOSPC))
                .isInstanceOf(DiskFullException.class)
                .hasMessageContaining("piece");
    }
}
