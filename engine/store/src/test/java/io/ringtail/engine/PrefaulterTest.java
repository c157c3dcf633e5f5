package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.LogPosition;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.memtable.Memtable;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.resident.DeltaReplay.LargeTrees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class PrefaulterTest {
    private static final long CAPACITY_BYTES = 16 << 20;

    private static Record filledValue() {
        byte[] value = new byte[(int) Prefaulter.GROWTH_BYTES_MIN];
        Arrays.fill(value, (byte) 7);
        return new Record().setValue(1, 1, 0, value, 0, value.length);
    }

    /** Gives up before the thread would look for work without being woken. */
    private static void awaitPrefaulted(MemtableHandle active) {
        long deadlineNanos = System.nanoTime() + 30_000_000_000L;
        while (active.prefaultedBytes <= active.memtable.usedBytes()) {
            assertThat(System.nanoTime() - deadlineNanos)
                    .as("nanoseconds beyond the deadline")
                    .isNegative();
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void aStoreHasPagesSuppliedAheadOfItsWriters() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(CAPACITY_BYTES, 1 << 20, 1 << 20, 4 << 20);
        StoreDirectory directory = StoreDirectory.open(
                options.fileSystem(), options.directory(), options.sources().randoms(), false);
        Reclaimer reclaimer = new Reclaimer(options.threads());
        StoreParts store = new StoreParts(options, StoreListener.NONE, directory, reclaimer, LargeTrees.WRITTEN_BACK);
        try (StoreSession session = store.session()) {
            store.writeLock.runLocked(() -> session.merge(new Key().set(0, new byte[1]), filledValue()));
            long ignored = store.writes.append();

            awaitPrefaulted(store.memtables.view().active);
        } finally {
            store.close(true);
        }
    }

    @Test
    void onlyAGrowingMemtableIsPrefaultedAndOnlyAnEighthAhead() {
        try (Memtable memtable = new Memtable(CAPACITY_BYTES)) {
            MemtableHandle active = new MemtableHandle(memtable, LogPosition.of(0));
            assertThat(Prefaulter.isDue(active)).isFalse();

            assertThat(memtable.writer().merge(new Key().set(0, new byte[1]), filledValue()))
                    .isTrue();
            assertThat(Prefaulter.isDue(active)).isTrue();

            active.prefaultedBytes = memtable.usedBytes() + CAPACITY_BYTES / 8;
            assertThat(Prefaulter.isDue(active)).isFalse();
        }
    }
}
