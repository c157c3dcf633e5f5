package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** When a store says that it may have forgotten writes. */
final class ForgottenWritesTest {
    private final SimulatedFileSystem disk = new SimulatedFileSystem();

    private Store open(SyncPolicy policy) throws IOException {
        StoreOptions options =
                StoreOptions.of(Path.of("/store")).withoutThreads().withFileSystem(disk);
        return Store.open(options.withSyncPolicy(policy), StoreListener.NONE);
    }

    private boolean afterPowerCut() throws IOException {
        disk.powerCut(new SplittableRandom(1));
        return inNextRun();
    }

    private boolean inNextRun() throws IOException {
        try (Store store = open(SyncPolicy.EVERYSEC)) {
            return store.mayHaveForgotten();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aKilledProcessForgetsNothing(@TempDir Path directory) throws IOException {
        StoreOptions options = StoreOptions.of(directory).withoutThreads().withSyncPolicy(SyncPolicy.EVERYSEC);
        Store.open(options, StoreListener.NONE).abandon();
        try (Store store = Store.open(options, StoreListener.NONE)) {
            assertThat(store.mayHaveForgotten()).isFalse();
        }
    }

    @Test
    void aPowerCutIsRememberedUntilTheStoreHasCaughtUp() throws IOException {
        open(SyncPolicy.EVERYSEC).abandon();
        assertThat(afterPowerCut()).isTrue();
        assertThat(inNextRun()).isTrue();
        try (Store store = open(SyncPolicy.EVERYSEC)) {
            store.noteCaughtUp();
        }
        assertThat(inNextRun()).isFalse();
    }

    @Test
    void aPowerCutAfterACleanStopLosesNothing() throws IOException {
        open(SyncPolicy.EVERYSEC).close();
        assertThat(afterPowerCut()).isFalse();
    }

    @Test
    void aPowerCutLosesNothingWhileEveryWriteIsSynced() throws IOException {
        open(SyncPolicy.ALWAYS).abandon();
        assertThat(afterPowerCut()).isFalse();
        Store store = open(SyncPolicy.ALWAYS);
        store.syncPolicy(SyncPolicy.NO);
        store.abandon();
        assertThat(afterPowerCut()).isTrue();
    }

    @Test
    void aCopyThatWasNeverSyncedSurvivesAPowerCutAfterItsFirstStart() throws IOException {
        Key key = new Key().set(0, new byte[] {1});
        try (Store store = open(SyncPolicy.ALWAYS);
                StoreSession session = store.session()) {
            store.writeLock().lock();
            session.merge(key, new Record().setValue(1, store.actor(), 0, new byte[9], 0, 9));
            store.writeLock().unlock();
            store.flush();
        }
        for (Path table : disk.list(Path.of("/store", StoreDirectory.TABLES))) {
            byte[] content = disk.content(table);
            disk.overwrite(table, new byte[0]);
            try (WritableFile copy = disk.append(table)) {
                copy.write(ByteBuffer.wrap(content));
            }
        }
        disk.moveTo(2);
        open(SyncPolicy.ALWAYS).abandon();
        disk.powerCut(new SplittableRandom(1));
        try (Store store = open(SyncPolicy.ALWAYS);
                StoreSession session = store.session()) {
            assertThat(session.get(key, new Record(), true)).isEqualTo(Lookup.FOUND);
        }
    }

    @Test
    void aCopyMayBeOld() throws IOException {
        open(SyncPolicy.ALWAYS).close();
        disk.moveTo(2);
        assertThat(inNextRun()).isTrue();
    }
}
