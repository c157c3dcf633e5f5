package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A memtable is written out before it is full if most of it is dead. */
final class DeadRecordsTest {
    private static final int MEMTABLE_BYTES = 4 << 20;
    private static final int JOBS = 10_000;
    private static final long EXPIRED_MILLIS = 1;

    private long hlc;

    private static Key key(String prefix, int number) {
        return new Key().set(0, (prefix + number).getBytes(StandardCharsets.US_ASCII));
    }

    private static StoreOptions options() {
        return StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSizes(MEMTABLE_BYTES, 1 << 20, 8 << 20, 8 << 20);
    }

    /** Keeps one key for each of some jobs, and sets and deletes another for each job. Returns the flushes. */
    private long flushesAfter(int keptCount, IntUnaryOperator deletedOfJob) throws IOException {
        byte[] value = new byte[100];
        try (Store store = Store.open(options(), StoreListener.NONE);
                StoreSession session = store.session()) {
            store.writeLock().lock();
            try {
                for (int job = 0; job < JOBS; job++) {
                    if (job < keptCount) {
                        session.merge(key("kept:", job), new Record().setValue(++hlc, 1, 0, value, 0, value.length));
                    }
                    Key passing = key("job:", deletedOfJob.applyAsInt(job));
                    session.merge(passing, new Record().setValue(++hlc, 1, 0, value, 0, value.length));
                    session.merge(passing, new Record().setTombstone(++hlc, 1));
                }
            } finally {
                store.writeLock().unlock();
            }
            long ignored = store.append();
            assertThat(store.statistics().memtableBytes()).isLessThan(MEMTABLE_BYTES);
            boolean ignoredWork = store.runMaintenance();
            return store.statistics().flushes();
        }
    }

    @ParameterizedTest
    @CsvSource({"-1, 1", "3600000, 0"})
    void keysAreWrittenOutEarlyOnceTheyHaveExpired(long millisToLive, int flushes) throws IOException {
        try (Store store = Store.open(options(), StoreListener.NONE)) {
            write(store, "job:", JOBS, System.currentTimeMillis() + millisToLive);
            boolean ignoredWork = store.runMaintenance();
            assertThat(store.statistics().flushes()).isEqualTo(flushes);
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, false", "10000, true"})
    void writersAreSlowedWhenTheyOutrunTheFlushOfDeadKeys(int laterCount, boolean isSlowed) throws IOException {
        SimulatedFileSystem files = new SimulatedFileSystem();
        try (Store store = Store.open(options().withFileSystem(files), StoreListener.NONE)) {
            write(store, "kept:", 1, 0);
            write(store, "first:", JOBS, EXPIRED_MILLIS);
            files.failAll(SimulatedFileSystem.Operation.CREATE, new IOException("the flush is to wait"));
            boolean ignoredWork = store.runMaintenance();
            files.heal();
            write(store, "later:", laterCount, EXPIRED_MILLIS);

            assertThat(store.statistics().fullMemtables()).isOne();
            assertThat(WriteThrottle.nanosForFlushes(store.parts().memtables.view(), 4) > 0)
                    .isEqualTo(isSlowed);
        }
    }

    private void write(Store store, String prefix, int count, long endMillis) throws IOException {
        byte[] value = new byte[100];
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            for (int job = 0; job < count; job++) {
                session.merge(key(prefix, job), new Record().setValue(++hlc, 1, endMillis, value, 0, value.length));
            }
        } finally {
            store.writeLock().unlock();
        }
        long ignored = store.append();
    }

    @Test
    void keysThatComeAndGoAreWrittenOutEarly() throws IOException {
        assertThat(flushesAfter(0, job -> job)).isOne();
    }

    @Test
    void aKeyThatComesBackIsDeadOnlyOnce() throws IOException {
        assertThat(flushesAfter(JOBS / 2, job -> job % 10)).isZero();
    }

    @Test
    void aMemtableThatIsMostlyAliveStays() throws IOException {
        assertThat(flushesAfter(JOBS, job -> job / 2)).isZero();
    }
}
