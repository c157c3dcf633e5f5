package io.ringtail.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.server.backup.BackupBucket;
import io.ringtail.server.backup.BackupDirectory;
import io.ringtail.server.backup.BackupKey;
import io.ringtail.server.backup.BackupPlace;
import io.ringtail.server.backup.BackupPlace.Purpose;
import io.ringtail.server.backup.BackupRun;
import io.ringtail.server.backup.MemoryBucket;
import io.ringtail.server.backup.Pruning;
import io.ringtail.server.backup.Restore;
import io.ringtail.server.backup.Retention;
import io.ringtail.server.backup.Verification;
import io.ringtail.server.clients.LocalCluster;
import io.ringtail.server.command.backup.Backup;
import io.ringtail.server.command.service.LastBackup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of one node in a bucket whose requests fail when the test wants them to. */
class BucketBackupTest {
    private static final BackupKey KEY = new BackupKey("k".repeat(32));

    private static LocalCluster node;
    private static RespSocket client;

    private final MemoryBucket bucket = new MemoryBucket();
    private final BackupPlace place = new BackupBucket(bucket, KEY);
    private final List<String> told = new ArrayList<>();

    @TempDir
    Path directory;

    /** The node has a table of more than one chunk. */
    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        node = LocalCluster.start(home, 1, "warm-up-max", "0");
        client = new RespSocket(node.port(0));
        byte[] noise = new byte[9 << 19];
        new Random(1).nextBytes(noise);
        client.ask(List.of("SET", "large", HexFormat.of().formatHex(noise)));
        client.ask("SAVE");
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        node.close();
    }

    private BackupRun run(BackupPlace to, int kept) throws IOException {
        return run(to, to.writer(Purpose.FOLLOW, told::add), kept);
    }

    private BackupRun run(BackupPlace to, BackupPlace.Writer writer, int kept) throws IOException {
        BackupRun.Choices choices = new BackupRun.Choices(false, true, new Retention(kept, Duration.ZERO));
        long millis = System.currentTimeMillis();
        node.await("the next millisecond", () -> System.currentTimeMillis() > millis);
        return new BackupRun(to, writer, List.of(Tools.endpoint(node.port(0))), choices, told::add);
    }

    private void verify() throws IOException {
        try (Verification verification = new Verification(place)) {
            verification.run(told::add);
        }
    }

    private void restore() throws IOException {
        try (Restore restore = new Restore(place, null, directory.resolve("node0"))) {
            restore.run(List.of(), "", null, told::add);
        }
    }

    private List<String> objects(String part) {
        return bucket.objects.keySet().stream()
                .filter(name -> name.contains(part))
                .toList();
    }

    private void failAt(String part) {
        bucket.hook = request -> {
            if (request.contains(part)) {
                throw new IOException("the bucket is away");
            }
        };
    }

    @Test
    void anInterruptedUploadDoesNotCountAndGoesOn() throws IOException {
        failAt(".sst/000000008388608-");
        assertThatThrownBy(run(place, 9)::take).hasMessage("the bucket is away");
        assertThat(place.catalog().readable()).isEmpty();
        Set<String> before = new HashSet<>(objects(".sst/"));
        assertThat(before).isNotEmpty();

        Set<String> requests = ConcurrentHashMap.newKeySet();
        bucket.hook = requests::add;
        run(place, 9).take();
        assertThat(before).noneMatch(name -> requests.contains("put " + name));
        verify();
    }

    @Test
    void aMissingAndAChangedObjectAreNamedAndTheNextBackupFillsTheGap() throws IOException {
        run(place, 9).take();
        String name = objects(".sst/000000008388608-").getFirst();
        bucket.objects.get(name)[100] ^= 1;
        assertThatThrownBy(this::restore).hasMessageStartingWith("s3://memory/" + name + " has been changed");
        assertThat(directory.resolve("node0")).isEmptyDirectory();

        bucket.objects.remove(name);
        assertThatThrownBy(this::verify).hasMessage("damaged backups: 1 of 1");
        assertThat(told).contains("  s3://memory/" + name.replaceAll("\\d+$", "*") + " is missing");
        run(place, 9).take();
        verify();
    }

    @Test
    void aLaterWriterStopsTheFollowerButAWrongKeyDoesNot() throws IOException {
        BackupRun first = run(place, 9);
        first.take();
        BackupPlace wrong = new BackupBucket(bucket, new BackupKey("w".repeat(32)));
        assertThatThrownBy(() -> run(wrong, 9).take()).hasMessageContaining("another key");
        first.take();

        run(place, 9).take();
        Map<String, byte[]> before = Map.copyOf(bucket.objects);
        int[] rounds = {0};
        assertThatThrownBy(() -> first.follow(Duration.ofDays(1), () -> rounds[0]++ > 0))
                .hasMessageContaining("another ringtail backup has begun");
        assertThat(told).noneMatch(line -> line.contains("falling behind"));
        assertThat(bucket.objects).containsAllEntriesOf(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerWaitsForAnotherBackupAndGoesOnWithIt(boolean isBucket) throws IOException {
        BackupPlace to = isBucket ? place : new BackupDirectory(directory.resolve("backups"), Duration.ZERO);
        try (BackupPlace.Writer following = to.writer(Purpose.FOLLOW, told::add)) {
            BackupRun follower = run(to, following, 9);
            follower.takeBeforeFollowing();
            try (BackupPlace.Writer guest = to.writer(Purpose.BACK_UP, told::add)) {
                client.ask("SAVE");
                run(to, guest, 1).take();
                assertThatThrownBy(() -> grow(follower)).hasMessageEndingWith("this one waits for it");
                assertThatThrownBy(() -> new Pruning(to, told::add).keep(Retention.ALL))
                        .isInstanceOf(IOException.class);
            }
            Backup ofGuest = to.find(null);
            grow(follower);
            assertThat(to.catalog().readable()).singleElement().satisfies(backup -> {
                assertThat(backup.fromMillis()).isEqualTo(ofGuest.fromMillis());
                assertThat(backup.nodes()).isNotEqualTo(ofGuest.nodes());
            });

            new Pruning(to, told::add).delete(Instant.ofEpochMilli(ofGuest.fromMillis()));
            assertThat(to.catalog().readable()).isEmpty();
            assertThat(objects("files/")).isEmpty();
            grow(follower);
        }
        try (Verification verification = new Verification(to)) {
            verification.run(told::add);
        }
    }

    @Test
    void aFollowerFillsABucketThatWasEmptied() throws IOException {
        BackupRun follower = run(place, 9);
        follower.takeBeforeFollowing();
        bucket.objects.clear();
        grow(follower);
        verify();
    }

    @Test
    void anIdleFollowerDoesNotWriteInEachRound() throws IOException {
        BackupRun follower = run(place, 9);
        follower.takeBeforeFollowing();
        long firstMillis = place.find(null).throughMillis();
        List<Long> throughMillis = new ArrayList<>();
        follower.follow(Duration.ofDays(1), () -> {
            try {
                throughMillis.add(place.find(null).throughMillis());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return throughMillis.size() > 1;
        });
        // On a busy machine one round may take so long that a write is due.
        assertThat(throughMillis.getLast() - firstMillis).matches(gain -> gain == 0 || gain >= 5000);
        assertThat(place.find(null).throughMillis()).as("at the end").isGreaterThan(firstMillis);
    }

    @Test
    void theNodeIsToldOfEachMomentThatIsSavedAndOfNoOther() throws IOException {
        LastBackup known = node.server(0).services().data().lastBackup();
        BackupRun follower = run(place, 9);
        follower.take();
        grow(follower);
        long savedMillis = place.find(null).throughMillis();
        assertThat(known.millis()).isEqualTo(savedMillis);
        BackupRun failing = run(place, 9);
        bucket.hook = request -> {
            if (request.matches("put .*backup")) {
                throw new IOException("the bucket is away");
            }
        };
        assertThatThrownBy(() -> grow(follower)).hasMessage("the bucket is away");
        assertThatThrownBy(failing::take).hasMessage("the bucket is away");
        assertThat(known.millis()).isEqualTo(savedMillis);
    }

    @Test
    void archivedObjectsDoNotCountAsBackedUp() throws IOException {
        run(place, 9).take();
        bucket.archived.addAll(objects("files/"));
        assertThatThrownBy(this::restore).hasMessageContaining("is in an archive class");

        // The old description and the writer's number are archived too, and so the old backup's needs are unknown.
        String orphan = "files/000000000001-000000000001-0000000000000001.sst/000000000000000-000000000000009";
        bucket.objects.put(orphan, new byte[9]);
        bucket.archived.addAll(bucket.objects.keySet());
        run(place, 9).take();
        restore();
        assertThat(place.catalog().lines()).hasSize(2).first().asString().endsWith("in an archive class");
        assertThat(bucket.objects).containsKey(orphan);

        new Pruning(place, told::add).keep(new Retention(1, Duration.ZERO));
        assertThat(bucket.objects).doesNotContainKey(orphan);
        verify();
    }

    @Test
    void aBackupWhosePiecesAreArchivedAtOnceFails() throws IOException {
        bucket.hook = _ -> bucket.archived.addAll(objects("files/"));
        assertThatThrownBy(run(place, 9)::take).hasMessageEndingWith("the new backup could not be restored");
        assertThat(place.catalog().readable()).isEmpty();
    }

    @Test
    void piecesOfAnotherKeyAreNotBuiltOn() {
        failAt(".backup");
        assertThatThrownBy(() -> run(place, 9).take()).hasMessage("the bucket is away");
        bucket.objects.remove("writer");
        BackupPlace wrong = new BackupBucket(bucket, new BackupKey("w".repeat(32)));
        assertThatThrownBy(() -> run(wrong, 9).take()).hasMessageContaining("another key");
    }

    @Test
    void aWriterReleasesWhatNodesKeepForItsCrashedPredecessor() throws IOException {
        BackupPlace.Writer crashed = place.writer(Purpose.FOLLOW, told::add);
        var _ = crashed.begin();
        client.ask("RT.BACKUP BEGIN " + crashed.pin());
        run(place, 9).take();
        // A number that is in use would be refused.
        assertThat(client.ask("RT.BACKUP BEGIN " + crashed.pin())).doesNotContain("under way");
        client.ask("RT.BACKUP END " + crashed.pin());
    }

    @Test
    void keepDeletesOldBackupsAndTheirFilesAndNothingElse() throws IOException {
        String orphan = "files/000000000001-000000000001-0000000000000001.sst/000000000000000-000000000000009";
        BackupRun run = run(place, 2);
        run.take();
        List.of(orphan, "notes", "files/notes", "deeper/1.backup")
                .forEach(name -> bucket.objects.put(name, new byte[9]));
        for (int i = 0; i < 3; i++) {
            long millis = System.currentTimeMillis();
            node.await("the next millisecond", () -> System.currentTimeMillis() > millis);
            run.take();
        }
        assertThat(place.catalog().readable()).hasSize(2);
        assertThat(bucket.objects)
                .containsKeys("notes", "files/notes", "deeper/1.backup")
                .doesNotContainKey(orphan);
        verify();
    }

    @Test
    void aRestoreOutlastsTheMergeOfThePiecesThatItHasListed() throws IOException {
        BackupRun run = run(place, 9);
        run.take();
        for (int i = 0; i < 60; i++) {
            grow(run);
        }
        Map<String, String> content = Tools.content(node.port(0));
        AtomicBoolean hasMerged = new AtomicBoolean();
        bucket.hook = request -> {
            if (request.matches("get .*\\.rtl/.*") && !hasMerged.getAndSet(true)) {
                for (int i = 0; i < 15; i++) {
                    grow(run);
                }
            }
        };
        restore();
        assertThat(objects(".rtl/")).hasSizeLessThan(20);
        try (LocalCluster restored = LocalCluster.start(directory, 1, "warm-up-max", "0")) {
            assertThat(Tools.content(restored.port(0))).isEqualTo(content);
        }
    }

    /** One write, and the last round of a follower that is told to stop. */
    private static void grow(BackupRun run) throws IOException {
        client.ask("INCR counter");
        run.follow(Duration.ofDays(1), () -> true);
    }
}
