package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.DiskFailedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The JDK gives some failures of files only the path as their message. An operator is told the reason too. */
class FileFailureTest {
    private static final Map<IOException, String> REASONS = Map.of(
            new AccessDeniedException("/f"), "permission denied",
            new NoSuchFileException("/f"), "no such file or directory",
            new FileAlreadyExistsException("/f"), "file exists",
            new DirectoryNotEmptyException("/f"), "directory not empty",
            new NotDirectoryException("/f"), "not a directory",
            new FileSystemException("/f", null, "Read-only file system"), "Read-only file system");

    @Test
    void serverNamesPathAndReasonOnce() {
        REASONS.forEach((failure, reason) -> {
            assertThat(FileFailure.message(failure)).isEqualTo("/f: " + reason);
            assertThat(FileFailure.message(new UncheckedIOException(failure))).isEqualTo("/f: " + reason);
        });
    }

    @Test
    void engineNamesPathAndReasonOnce() {
        REASONS.forEach((failure, reason) -> assertThat(new DiskFailedException(Path.of("/f"), "lock", failure))
                .hasMessage("lock /f: " + reason));
    }
}
