package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** One key written over and over never fills a memtable: the log behind it has to go all the same. */
final class LogBoundTest {
    private static final int WRITES = 60_000;
    private static final Key KEY = new Key().set(0, "hot".getBytes(StandardCharsets.US_ASCII));

    private final StoreOptions options = StoreOptions.of(Path.of("/store"))
            .withFileSystem(new SimulatedFileSystem())
            .withoutThreads()
            .withSizes(64 << 10, 1 << 10, 1 << 20, 16 << 10);

    private static void write(Store store, StoreSession session, int number) throws IOException {
        byte[] value = ("value " + number).getBytes(StandardCharsets.US_ASCII);
        store.writeLock().lock();
        try {
            session.merge(KEY, new Record().setValue(number, store.actor(), 0, value, 0, value.length));
        } finally {
            store.writeLock().unlock();
        }
        store.append();
    }

    private static void maintain(Store store) {
        while (store.runMaintenance()) {
            // until nothing is due
        }
    }

    @Test
    void theLogStaysBoundedWhileOneKeyIsWritten() throws IOException {
        long mostLogBytes = 0;
        long mostTables = 0;
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            for (int i = 1; i <= WRITES; i++) {
                write(store, session, i);
                if (i % 100 == 0) {
                    maintain(store);
                    mostLogBytes = Math.max(mostLogBytes, store.statistics().logBytes());
                    mostTables = Math.max(mostTables, store.statistics().tableCount());
                }
            }
            assertThat(store.statistics().logBytesWritten()).isGreaterThan(10 * options.logBytesMax(0));
            assertThat(mostLogBytes).isLessThan(2 * options.logBytesMax(0));
            assertThat(mostTables).as("tables of one key, which are merged").isLessThan(10);
        }
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            Record record = new Record();
            assertThat(session.get(KEY, record, true)).isEqualTo(Lookup.FOUND);
            assertThat(record.hlc()).isEqualTo(WRITES);
        }
    }
}
