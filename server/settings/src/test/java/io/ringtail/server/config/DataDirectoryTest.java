package io.ringtail.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    @Test
    void fileInTheWayIsNamedWithThePathThatWasGiven() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        for (String given : new String[] {file.toString(), file + "/../file/data"}) {
            assertThatThrownBy(() -> DataDirectory.check(given))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageStartingWith("data-dir " + given + " cannot be used: ");
        }
    }

    @Test
    void directoryThatIsMissingIsNotMadeYet() {
        Path missing = directory.resolve("some/where");
        DataDirectory.check(missing.toString());
        assertThat(missing.getParent()).doesNotExist();
    }

    @Test
    void whoMayNotWriteThereIsTold() throws IOException {
        Path closed = Files.createDirectory(directory.resolve("closed"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));
        assumeFalse(Files.isWritable(closed), "root may write everywhere");
        assertThatThrownBy(() -> DataDirectory.check(closed + "/data")).hasMessageContaining("may not write to " + closed);
    }
}
