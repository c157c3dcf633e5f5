package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What was cleared or deleted in memory is walked past once at most. */
class WalkPastTheDeadTest {
    private static final int KEYS = 20_000;
    private static final byte[] FROM_THE_BEGINNING = {};

    private final Key key = new Key();
    private final Record record = new Record();
    private long wallMillis = 1_000_000;
    private long nanos;
    private long nextRandom = 1;
    private Store store;
    private StoreSession session;

    @BeforeEach
    void open() throws IOException {
        store = Store.open(
                StoreOptions.of(Path.of("/store"))
                        .withFileSystem(new SimulatedFileSystem())
                        .withSizes(16 << 20, 0, 1 << 20, 16 << 20)
                        .withSources(new StoreSources(() -> wallMillis, () -> nanos, () -> nextRandom++))
                        .withoutThreads(),
                StoreListener.NONE);
        session = store.session();
    }

    @AfterEach
    void close() throws IOException {
        session.close();
        store.close();
    }

    private void write(int database, boolean deletes) {
        store.writeLock().lock();
        try {
            for (int i = 0; i < KEYS; i++) {
                long hlc = (wallMillis << 16) + i;
                key.set(database, ("key" + i).getBytes(StandardCharsets.UTF_8));
                session.merge(key, deletes ? record.setTombstone(hlc, 1) : record.setValue(hlc, 1, 0, new byte[1], 0, 1));
            }
        } finally {
            store.writeLock().unlock();
        }
        wallMillis += 2_000;
    }

    private void clear(int database) {
        store.writeLock().lock();
        try {
            session.clear(database, wallMillis << 16);
        } finally {
            store.writeLock().unlock();
        }
    }

    /** Walks a database to its end, and says of each record that it is no more; how many there were. */
    private int walk(int database) {
        int met = 0;
        try (StoreCursor cursor = session.scanDatabase(database, FROM_THE_BEGINNING, 0, -1, 0)) {
            while (cursor.next()) {
                met++;
                cursor.metInVain();
            }
        }
        return met;
    }

    private void maintain() {
        while (store.runMaintenance()) {
            nanos++;
        }
    }

    @Test
    void whatAFloorHasClearedIsNotMetThoughOthersAreWritten() {
        write(0, false);
        clear(0);
        store.writeLock().lock();
        session.merge(key.set(0, new byte[] {'k'}), record.setValue((wallMillis << 16) + 1, 1, 0, new byte[1], 0, 1));
        store.writeLock().unlock();
        assertThat(walk(0)).isEqualTo(1);
        assertThat(walk(1)).isLessThanOrEqualTo(KEYS + 1);
        maintain();
        assertThat(walk(1)).isLessThanOrEqualTo(1);
    }

    @Test
    void whatWasDeletedIsGoneFromMemoryOnceItWasWalkedPast() {
        write(0, false);
        write(0, true);
        assertThat(walk(0)).isEqualTo(KEYS);
        maintain();
        assertThat(walk(0)).isZero();
    }

    @Test
    void recordsThatAreTooOldForTheCallerAreLeftOutWhereAMemtableHasNoOthers() {
        write(0, false);
        try (StoreCursor cursor = session.scanDatabase(0, FROM_THE_BEGINNING, 0, -1, wallMillis << 16)) {
            assertThat(cursor.next()).isFalse();
        }
    }
}
