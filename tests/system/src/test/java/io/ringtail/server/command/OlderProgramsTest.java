package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No released program takes what this one stores. That holds for any new format, inside records too, as long as each
 * release has a data version of its own, and each directory and backup shows that version where all programs look.
 */
class OlderProgramsTest {
    private static final Pattern RELEASE = Pattern.compile("(?m)^\\| (\\d+\\.\\d+\\.\\d+) \\| (\\d+) \\|");

    @TempDir
    Path directory;

    @Test
    void thisReleaseHasADataVersionOfItsOwn() throws IOException {
        List<MatchResult> releases = RELEASE.matcher(Files.readString(Path.of("../../docs/upgrading.md")))
                .results()
                .toList();
        List<String> named = Files.readAllLines(Path.of("../../CHANGELOG.md")).stream()
                .filter(line -> line.startsWith("## "))
                .map(line -> line.split("[ ,]", -1)[1])
                .toList();

        assertThat(releases).map(row -> row.group(1)).isEqualTo(named.reversed());
        assertThat(Files.readString(Path.of("../../pom.xml"))).contains("<version>" + named.getFirst());
        assertThat(releases)
                .map(row -> Integer.parseInt(row.group(2)))
                .as("the node protocols of the releases")
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(ProtocolVersion.LATEST);
        assertThat(DataVersion.LATEST).isEqualTo(ProtocolVersion.LATEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void directoriesBackupsAndRestoredDirectoriesShowTheVersion(int nodes) throws IOException {
        Path backups = directory.resolve("backups");
        try (LocalCluster cluster = LocalCluster.start(directory, nodes, "partitions", "16", "warm-up-max", "0");
                Clients clients = new Clients()) {
            // A member learns within a second that no other member runs an older program.
            cluster.await(
                    "the last version",
                    () -> IntStream.range(0, nodes)
                            .allMatch(i -> cluster.node(i).allSpeak(ProtocolVersion.LATEST)));
            Clients.await(clients.open(cluster.port(0)), "SET key value", "OK");
            assertThat(Tools.ringtail("backup", backups, "--port", cluster.port(0)))
                    .isZero();
        }
        assertThat(Tools.ringtail("restore", backups, "--data-dir", directory.resolve("restored")))
                .isZero();

        assertThat(versions(backups.resolve("files"), ".rtl")).contains(DataVersion.LATEST);
        for (String node : List.of("node0", "node" + (nodes - 1), "restored")) {
            assertThat(versions(directory.resolve(node), "manifest-")).containsExactly(DataVersion.LATEST);
            assertThat(versions(directory.resolve(node, "hints"), "manifest-")).containsExactly(DataVersion.LATEST);
        }
    }

    private static List<Integer> versions(Path folder, String partOfName) throws IOException {
        List<Integer> versions = new ArrayList<>();
        for (Path file : new LocalFileSystem().list(folder)) {
            if (file.getFileName().toString().contains(partOfName)) {
                versions.add(FileHeader.parse(Files.readAllBytes(file), file).version());
            }
        }
        return versions;
    }
}
