package io.ringtail.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTargetTest {
    private static final int NOBODY = 65534;

    @TempDir
    Path directory;

    /** Each file has the content of a list of moves. */
    private static void make(Path root, String files) throws IOException {
        for (String name : files.split(" ", -1)) {
            Files.createDirectories(root.resolve(name).getParent());
            Files.writeString(root.resolve(name), "tables\nmanifest-1\n");
        }
    }

    private static boolean restore(Path path) throws IOException {
        try (RestoreTarget target = new RestoreTarget(path)) {
            make(target.result(), "tables/2.sst manifest-2");
            return target.publish();
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString())
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restoring/LOCK",
                "restoring/new/tables/1.sst restoring/files/a.sst restoring/0123456789ab/LOCK",
                "restoring/moves restoring/new/manifest-1 tables/1.sst"
            })
    void whatAStoppedRestoreHasLeftIsDeleted(String remains) throws IOException {
        make(directory, remains);
        restore(directory);
        assertThat(files()).containsExactlyInAnyOrder("tables/2.sst", "manifest-2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restoring/notes",
                "restoring/new/manifest-1 tables/1.sst",
                "restoring/moves manifest-1 tables/1.sst",
                "restoring/moves restoring/new/manifest-1 tables/1.sst notes"
            })
    void nothingElseIsDeleted(String present) throws IOException {
        make(directory, present);
        assertThatThrownBy(() -> restore(directory)).hasMessageEndingWith("is not empty");
        assertThat(files()).containsExactlyInAnyOrder(present.split(" ", -1));
    }

    @Test
    void aRestoreThatStillRunsIsLeftAlone() throws IOException {
        try (RestoreTarget running = new RestoreTarget(directory)) {
            make(running.result(), "manifest-1");
            assertThatThrownBy(() -> restore(directory)).isInstanceOf(IOException.class);
            running.publish();
        }
        assertThat(files()).containsExactly("manifest-1");
    }

    @Test
    void rootGivesTheFilesToTheOwnerOfTheDirectoryOrOfItsParent() throws IOException {
        assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
        assertThat(restore(directory.resolve("roots"))).as("belongs to root").isTrue();
        for (String below : List.of("", "a/b")) {
            Path owned = Files.createTempDirectory(directory, "owned");
            Files.setAttribute(owned, "unix:uid", NOBODY);
            Files.setAttribute(owned, "unix:gid", NOBODY);
            assertThat(restore(owned.resolve(below))).as("belongs to root").isFalse();
            try (Stream<Path> all = Files.walk(owned)) {
                assertThat(all)
                        .allSatisfy(file -> assertThat(Files.readAttributes(file, "unix:uid,gid")
                                        .values())
                                .containsOnly(NOBODY));
            }
        }
    }
}
