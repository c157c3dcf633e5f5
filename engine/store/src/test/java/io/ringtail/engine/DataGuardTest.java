package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.DataVersion;
import io.ringtail.engine.io.FileHeader;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.tool.OfflineStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The headers that older programs look at, through changes of a store's data version. */
class DataGuardTest {
    private static final Path DIRECTORY = Path.of("/store");
    private static final int PROTOCOL_OF_0_4 = 13;
    private static final int SEGMENT_OF_0_4 = 5;

    private final SimulatedFileSystem disk = new SimulatedFileSystem();

    @Test
    void olderFormatsStayUntilTheVersionIsReachedAndNeverComeBack() throws IOException {
        try (Store store = open()) {
            DataGuard.mark(List.of(store), PROTOCOL_OF_0_4);
            write(store, 1);
            assertThat(versions(DIRECTORY)).containsExactly(1);

            DataGuard.mark(List.of(store), DataVersion.LATEST);
            write(store, 2);
        }
        try (Store store = open()) {
            DataGuard.mark(List.of(store), PROTOCOL_OF_0_4);
            assertThat(store.floor(1) + store.floor(2)).isEqualTo(2);
            write(store, 3);
        }
        assertThat(versions(DIRECTORY)).containsExactly(DataVersion.LATEST);
        assertThat(versions(DIRECTORY.resolve("log")))
                .containsExactly(SEGMENT_OF_0_4, DataVersion.LATEST, DataVersion.LATEST);
    }

    @Test
    void emptyStoreThatJoinsOlderNodesCanStepBack() throws IOException {
        try (Store store = open()) {
            DataGuard.mark(List.of(store), DataVersion.LATEST);
            DataGuard.mark(List.of(store), PROTOCOL_OF_0_4);
            write(store, 1);
        }
        assertThat(versions(DIRECTORY)).containsExactly(1);
        assertThat(versions(DIRECTORY.resolve("log"))).containsExactly(SEGMENT_OF_0_4);
    }

    @Test
    void backupOfAStoreThatHasLoggedNothingHasAMarkedSegment() throws IOException {
        try (Store store = open()) {
            DataGuard.mark(List.of(store), DataVersion.LATEST);
            long id = store.backups()
                    .logFrom(store.backups().pin(1).logStart())
                    .getLast()
                    .id();

            assertThat(version(store.backups().path(false, id))).isEqualTo(DataVersion.LATEST);
        }
    }

    @Test
    void storeTakesNoWritesUntilItsManifestHasTheMark() throws IOException {
        try (Store store = open()) {
            disk.failCall(SimulatedFileSystem.Operation.WRITE, 1, new IOException("no write"));
            DataGuard.mark(List.of(store), DataVersion.LATEST);
            assertThat(store.refusal()).contains("no write");

            var _ = store.runMaintenance();
            assertThat(store.refusal()).isNull();
            assertThat(versions(DIRECTORY)).containsExactly(DataVersion.LATEST);
        }
    }

    @Test
    void storeOfTheNextVersionIsRefusedWithoutAChange() throws IOException {
        try (Store store = open()) {
            write(store, 1);
            DataGuard.mark(List.of(store), DataVersion.LATEST + 1);
            write(store, 2);
        }
        long changes = disk.changes();

        assertThatThrownBy(this::open).hasMessageContaining("this program reads");
        assertThatThrownBy(() -> new OfflineStore(disk, DIRECTORY).repairLog(false))
                .hasMessageContaining("this program reads");
        assertThat(disk.changes()).isEqualTo(changes);
    }

    private Store open() throws IOException {
        return Store.open(
                StoreOptions.of(DIRECTORY)
                        .withFileSystem(disk)
                        .withSizes(64 << 10, 0, 64 << 10, 64 << 10)
                        .withoutThreads(),
                StoreListener.NONE);
    }

    private static void write(Store store, int database) throws IOException {
        store.writeLock().runLocked(() -> store.clear(database, 1));
        store.append();
    }

    private List<Integer> versions(Path directory) throws IOException {
        List<Integer> versions = new ArrayList<>();
        for (Path file : disk.list(directory)) {
            versions.add(version(file));
        }
        return versions;
    }

    private int version(Path file) throws IOException {
        return FileHeader.parse(disk.content(file), file).version();
    }
}
