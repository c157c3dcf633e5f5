package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.clients.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code ringtail backup} does without a bucket: it refuses wrong words, and verifies directories. */
class BackupOptionsTest {
    @TempDir
    Path directory;

    /** The endpoint is wrong in each line that names a bucket, so no line can lead to a request. */
    @ParameterizedTest
    @CsvSource({
        "backup s3://key:never-printed@bucket --endpoint x, without credentials",
        "restore s3://bucket/a/../b --endpoint x, no part of a bucket's prefix",
        "backup s3://bucket//b --endpoint x, no part of a bucket's prefix",
        "backup s3://bucket/x --endpoint x, give --encryption-key-file or RINGTAIL_BACKUP_KEY",
        "backup s3://bucket/x --encryption-key-file KEY --endpoint localhost:1, the endpoint must be",
        "backup s3://bucket --encryption-key-file KEY --endpoint http://a:never-printed@127.0.0.1:1, the endpoint must",
        "backup KEY --list --encryption-key-file KEY, a directory is not encrypted",
        "backup KEY --verify --keep 1, --verify only reads",
        "backup KEY --list --keep 1, --list only reads",
        "backup KEY --list --follow, give only one of",
        "backup KEY --prune, --prune needs --keep",
        "backup KEY --prune --keep-for 30, no age such as 30d",
        "backup KEY --prune --keep-for 0d, no age such as 30d",
        "backup KEY --prune --keep 1, is no directory of backups",
        "backup KEY --delete yesterday, no time with a zone"
    })
    void wrongWordsAreRefused(String line, String complaint) throws IOException {
        Path key = Files.writeString(directory.resolve("key"), "k".repeat(32));
        ToolRun run = ToolRun.of(Stream.of(line.split(" "))
                .map(word -> word.equals("KEY") ? key : word)
                .toArray());
        assertThat(run.exitCode()).isOne();
        assertThat(run.output()).contains(complaint).doesNotContain("never-printed");
    }

    @Test
    void verifyNamesTheDamagedFileOfADirectory() throws IOException {
        Path backups = directory.resolve("backups");
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0");
                Clients clients = new Clients()) {
            clients.open(node.port(0), "SET in-table 1", "SAVE", "SET in-log 1");
            assertThat(Tools.ringtail("backup", backups, "--copy", "-p", node.port(0)))
                    .isZero();
        }
        assertThat(ToolRun.of("backup", backups, "--verify").output()).contains("whole: ", "bytes verified");
        try (Stream<Path> all = Files.list(backups.resolve("files"))) {
            for (Path file : all.toList()) {
                byte[] whole = Files.readAllBytes(file);
                byte[] changed = whole.clone();
                // In a table's first block, or in the log's last frame.
                changed[file.toString().endsWith(".sst") ? 60 : whole.length - 1] ^= 1;
                Files.write(file, changed);
                assertDamaged(backups, file + " at offset");
                Files.delete(file);
                assertDamaged(backups, file + " is missing");
                Files.write(file, whole);
            }
        }
    }

    @Test
    void backupsAreDeletedWithoutANode() throws IOException {
        Path backups = directory.resolve("backups");
        try (LocalCluster node = LocalCluster.start(directory, 1, "warm-up-max", "0");
                Clients clients = new Clients()) {
            for (int i = 0; i < 4; i++) {
                clients.open(node.port(0), "SET k " + i, "SAVE");
                assertThat(Tools.ringtail("backup", backups, "-p", node.port(0)))
                        .isZero();
            }
        }
        List<String> all = firstMoments(backups);
        Path restored = directory.resolve("restored");
        assertThat(ToolRun.of("restore", backups, "--data-dir", restored, "--at", "2999-01-01T00:00:00Z")
                        .output())
                .contains("a new backup may cover that time");
        assertThat(ToolRun.of("restore", backups, "--data-dir", restored, "--at", "1")
                        .output())
                .contains("has no backup of")
                .doesNotContain("a new backup");
        assertThat(ToolRun.of("backup", backups, "--delete", "1").output()).contains("no backup that begins at");
        assertThat(Tools.ringtail("backup", backups, "--delete", all.get(1))).isZero();
        assertThat(Tools.ringtail("backup", backups, "--prune", "--keep-for", "1d"))
                .isZero();
        assertThat(firstMoments(backups)).containsExactly(all.get(0), all.get(2), all.get(3));
        assertThat(Tools.ringtail("backup", backups, "--prune", "--keep", 1)).isZero();
        assertThat(firstMoments(backups)).containsExactly(all.get(3));
        assertThat(Tools.ringtail("backup", backups, "--verify")).isZero();

        assertThat(Tools.ringtail("backup", backups, "--delete", all.get(3))).isZero();
        assertThat(backups.resolve("files")).isEmptyDirectory();
        assertThat(ToolRun.of("backup", backups, "--list"))
                .isEqualTo(new ToolRun(1, "ringtail: " + backups + " has no backup\n"));
    }

    private static List<String> firstMoments(Path backups) {
        return ToolRun.of("backup", backups, "--list")
                .output()
                .lines()
                .map(line -> line.split("[ ,]", 2)[0])
                .toList();
    }

    private static void assertDamaged(Path backups, String complaint) {
        ToolRun run = ToolRun.of("backup", backups, "--verify");
        assertThat(run.output()).contains("damaged: ", complaint);
        assertThat(run.exitCode()).isOne();
    }
}
