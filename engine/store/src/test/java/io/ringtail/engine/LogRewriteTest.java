package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log that is rewritten, and records that stand in notes, bring everything back after a crash. */
final class LogRewriteTest {
    private final StoreOptions options = StoreOptions.of(Path.of("/store"))
            .withFileSystem(new SimulatedFileSystem())
            .withoutThreads()
            .withSizes(64 << 10, 1 << 10, 1 << 20, 16 << 10);
    private Store store = Store.open(options, StoreListener.NONE);
    private long hlc;

    LogRewriteTest() throws IOException {}

    private interface Change {
        void make(StoreSession session) throws IOException;
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    private static Key key(int number) {
        return new Key().set(0, new byte[] {(byte) number});
    }

    private Record value(int size) {
        return new Record().setValue(++hlc, 1, 0, new byte[size], 0, size);
    }

    private void write(Change change) throws IOException {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            change.make(session);
        } finally {
            store.writeLock().unlock();
        }
        store.append();
    }

    private void fillLog() throws IOException {
        for (int i = 0; i < 1000; i++) {
            write(session -> session.merge(key(0), value(1000)));
            store.runMaintenance();
        }
        assertThat(store.statistics().logBytes()).isLessThan(300_000);
    }

    /** -1 if the key is missing. */
    private int sizeAfterCrash(Key key) throws IOException {
        store.abandon();
        store = Store.open(options, StoreListener.NONE);
        try (StoreSession session = store.session()) {
            Record found = new Record();
            return session.get(key, found, true) == Lookup.FOUND ? found.valueSize() : -1;
        }
    }

    @Test
    void oldRecordsFloorsAndNotesOutliveTheirLogWithoutAFlush() throws IOException {
        write(session -> {
            session.merge(key(1), value(1));
            session.clear(0, ++hlc);
            session.merge(key(2), value(2));
            store.notes().put(7, new byte[1]);
        });
        fillLog();

        assertThat(store.statistics().tableCount()).isZero();
        assertThat(sizeAfterCrash(key(1))).isEqualTo(-1);
        assertThat(sizeAfterCrash(key(2))).isEqualTo(2);
        assertThat(store.notes().all()).containsOnlyKeys(7L);
    }

    @Test
    void aLargeRewriteIsSyncedStepByStep() throws IOException {
        store.close();
        store = Store.open(options.withSizes(4 << 20, 1 << 10, 1 << 20, 8 << 20), StoreListener.NONE);
        long mostSyncs = 0;
        for (int i = 0; i < 3000; i++) {
            Key key = key(i % 200);
            write(session -> session.merge(key, value(15_000)));
            long before = store.statistics().logSyncs();
            store.runMaintenance();
            mostSyncs = Math.max(mostSyncs, store.statistics().logSyncs() - before);
        }

        assertThat(store.statistics().tableCount()).isZero();
        assertThat(mostSyncs).as("syncs for 3 MB of copies").isGreaterThan(5);
    }

    @Test
    void aRewriteLeavesTheNextSegmentReadyForWriters() throws IOException {
        store.close();
        store = Store.open(options.withSizes(4 << 20, 1 << 10, 1 << 20, 256 << 10), StoreListener.NONE);
        long copiedBytes = 0;
        for (int i = 0; copiedBytes < 512 << 10; i++) {
            assertThat(i).as("writes until the log is rewritten").isLessThan(3000);
            Key key = key(i % 40);
            write(session -> session.merge(key, value(15_000)));
            long before = store.statistics().logBytesWritten();
            store.runMaintenance();
            copiedBytes = store.statistics().logBytesWritten() - before;
        }
        Path log = options.directory().resolve("log");
        List<Path> segments = options.fileSystem().list(log);

        // The work of the log's own thread comes first here, and would make a segment that is missing.
        store.runMaintenance();

        assertThat(options.fileSystem().list(log)).isNotEmpty().isSubsetOf(segments);
    }

    @Test
    void aMemtableWithPatchesIsFlushedInstead() throws IOException {
        write(session -> {
            session.merge(key(1), value(5000));
            ValuePatch patch = new ValuePatch().base(hlc, 1).version(++hlc, 1, 0).bytes(5000, new byte[3], 0, 3);
            assertThat(session.patch(key(1), patch, true)).isTrue();
        });
        fillLog();

        assertThat(store.statistics().tableCount()).isPositive();
        assertThat(sizeAfterCrash(key(1))).isEqualTo(5003);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "rewrite", "flush"})
    void aRecordInANoteIsLoggedOnceAndOutlivesTheNote(String between) throws IOException {
        Key key = key(1);
        Record record = value(100);
        ByteBuffer note = ByteBuffer.allocate(200).position(5);
        note.put((byte) key.size()).put(key.bytes(), 0, key.size()).put((byte) record.size());
        record.encode(note.array(), note.position());
        write(session -> {
            session.merge(key(2), value(1));
            store.notes().put(7, note.array());
        });
        if (between.equals("rewrite")) {
            fillLog();
        } else if (between.equals("flush")) {
            store.flush();
        }
        long before = store.statistics().logBytesWritten();

        write(session -> {
            store.notes().quote(7, 5, record);
            assertThat(session.accept(key, record, true)).isEqualTo(Acceptance.ACCEPTED);
            store.notes().unquote();
            store.notes().remove(7);
        });

        assertThat(store.statistics().logBytesWritten() - before).isLessThan(100);
        assertThat(sizeAfterCrash(key)).isEqualTo(100);
    }
}
