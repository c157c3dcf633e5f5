package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import java.io.IOException;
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
    void aCopyMayBeOld() throws IOException {
        open(SyncPolicy.ALWAYS).close();
        disk.moveTo(2);
        assertThat(inNextRun()).isTrue();
    }
}
