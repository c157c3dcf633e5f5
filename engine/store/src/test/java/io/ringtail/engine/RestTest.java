package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RestTest {
    private static final int KEYS = 1000;
    private static final int VALUE_BYTES = 200;
    private static final int SEGMENT_BYTES = 64 << 10;

    private final Random random = new Random(1);
    private long nanos;
    private long hlc;
    private Store store;

    @BeforeEach
    void open() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSources(new StoreSources(() -> 0, () -> nanos, random::nextLong))
                .withSizes(1 << 20, 1 << 10, 1 << 20, SEGMENT_BYTES);
        store = Store.open(options, StoreListener.NONE);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private static Key key(int number) {
        return new Key().set(0, ("key" + number).getBytes(StandardCharsets.US_ASCII));
    }

    private void write(int count) throws IOException {
        byte[] value = new byte[VALUE_BYTES];
        try (StoreSession session = store.session()) {
            for (int i = 0; i < count; i++) {
                random.nextBytes(value);
                store.writeLock().lock();
                try {
                    session.merge(key(i), new Record().setValue(++hlc, store.actor(), 0, value, 0, value.length));
                } finally {
                    store.writeLock().unlock();
                }
                long ignored = store.append();
            }
        }
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            maintain();
        }
    }

    private void maintain() {
        for (boolean isDue = true; isDue; ) {
            isDue = store.runMaintenance();
        }
    }

    @Test
    void theLogTheMemtableAndOverwrittenRecordsGo() throws IOException {
        write(KEYS);
        store.flush();
        long bytesOfOneCopy = store.statistics().tableBytes();
        write(KEYS);

        passSeconds(15);
        assertThat(store.statistics().memtableEntries()).isEqualTo(KEYS);
        passSeconds(15);

        assertThat(store.statistics().memtableEntries()).isZero();
        assertThat(store.statistics().logBytes()).isLessThanOrEqualTo(SEGMENT_BYTES);
        assertThat(store.statistics().tableBytes()).isLessThan(bytesOfOneCopy * 11 / 10);
        try (StoreSession session = store.session()) {
            Record record = new Record();
            for (int i = 0; i < KEYS; i++) {
                assertThat(session.get(key(i), record, true)).isEqualTo(Lookup.FOUND);
                assertThat(record.hlc()).isEqualTo(KEYS + i + 1L);
            }
        }
    }

    @Test
    void aStoreThatIsReadKeepsItsMemtable() throws IOException {
        write(KEYS);
        for (int i = 0; i < 10; i++) {
            passSeconds(10);
            store.noteUse();
        }
        assertThat(store.statistics().flushes()).isZero();
    }

    @Test
    void aProcessThatWasStoppedHasNotRested() throws IOException {
        write(KEYS);
        passSeconds(2);
        nanos += TimeUnit.MINUTES.toNanos(1);
        maintain();
        assertThat(store.statistics().flushes()).isZero();
    }

    @Test
    void aFewWritesAreNotWorthATable() throws IOException {
        write(20);
        passSeconds(60);
        assertThat(store.statistics().flushes()).isZero();
    }
}
