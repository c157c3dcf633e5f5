package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tables whose files are cut while they are mapped: reading there is what reading a bad sector is, a SIGBUS. Whoever
 * reads gets the right answer or is told file and place, at once, and everybody else goes on.
 */
final class UnreadableTableTest {
    private static final int KEYS = 4_000;

    @TempDir
    Path directory;

    private final List<String> failures = new ArrayList<>();
    private final StoreListener listener = new StoreListener() {
        @Override
        public void backgroundFailure(String what, IOException cause) {
            failures.add(what + ": " + cause.getMessage());
        }
    };

    private Store open() throws IOException {
        return Store.open(StoreOptions.of(directory).withoutThreads().withSizes(1 << 20, 1 << 10, 1 << 20, 1 << 20), listener);
    }

    private static Key key(int index) {
        return new Key().set(0, ("key:" + index).getBytes(StandardCharsets.US_ASCII));
    }

    private static void write(Store store, int from, int to, long hlc) throws IOException {
        byte[] value = "a value that takes some room ".repeat(4).getBytes(StandardCharsets.US_ASCII);
        try (StoreSession session = store.session()) {
            store.writeLock().lock();
            try {
                for (int i = from; i < to; i++) {
                    session.merge(key(i), new Record().setValue(hlc + i, store.actor(), 0, value, 0, value.length));
                }
            } finally {
                store.writeLock().unlock();
            }
        }
        store.append();
    }

    private static void flush(Store store) {
        store.writeLock().lock();
        store.writeLock().unlock();
        store.parts().memtables.rotateIfActive(store.parts().memtables.view().active);
        while (store.parts().memtables.view().full.size() > 0) {
            assertThat(store.runMaintenance()).isTrue();
        }
    }

    private Path onlyTable() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("tables"))) {
            List<Path> tables = files.toList();
            assertThat(tables).hasSize(1);
            return tables.getFirst();
        }
    }

    private static void cut(Path file, double share) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate((long) (channel.size() * share));
        }
    }

    /** The last part of a table is its filter, before that is the index. */
    @ParameterizedTest
    @ValueSource(doubles = {0, 0.3, 0.9, 0.97, 0.985, 0.995})
    void everyReadIsRightOrNamesThePlace(double share) throws IOException {
        try (Store store = open()) {
            write(store, 0, KEYS, 1);
            flush(store);
            Path table = onlyTable();
            cut(table, share);
            try (StoreSession session = store.session()) {
                int unreadable = 0;
                Record record = new Record();
                // More than once: the compilers come in the middle.
                for (int i = 0; i < 3 * KEYS; i++) {
                    Key key = key(i % KEYS);
                    session.prefetch(new Key[] {key, key((i + KEYS / 2) % KEYS)}, 2, true);
                    Lookup known = session.get(key, record, false);
                    assertThat(known).isIn(Lookup.FOUND, Lookup.COLD);
                    try {
                        assertThat(session.get(key, record, true)).isEqualTo(Lookup.FOUND);
                        assertThat(record.hlc()).isEqualTo(1 + i % KEYS);
                    } catch (CorruptionException e) {
                        assertThat(known).isEqualTo(Lookup.COLD);
                        assertThat(e.file()).isEqualTo(table);
                        unreadable++;
                    }
                }
                if (share < 0.95) {
                    assertThat(unreadable).isPositive();
                } else {
                    assertThat(unreadable).as("where only the filter has gone everything is found").isZero();
                }
                assertThatThrownBy(() -> readAll(session))
                        .isInstanceOf(UncheckedIOException.class)
                        .hasCauseInstanceOf(CorruptionException.class)
                        .hasMessageContaining(table.toString());
            }
        }
    }

    private static int readAll(StoreSession session) {
        int count = 0;
        try (RecordCursor cursor = session.scan(0, -1)) {
            while (cursor.next()) {
                count++;
            }
        }
        return count;
    }

    @Test
    void otherTablesAreMergedWithoutOneThatCannotBeRead() throws IOException {
        try (Store store = open()) {
            write(store, 0, KEYS, 1);
            flush(store);
            Path table = onlyTable();
            cut(table, 0.4);
            for (int round = 1; round <= 8; round++) {
                write(store, 0, KEYS, round * 100_000L);
                flush(store);
            }
            store.compact();
            assertThat(failures).hasSize(1);
            assertThat(failures.getFirst()).contains("nothing was dropped", table.toString());
            assertThat(store.statistics().tableCount()).isLessThanOrEqualTo(3);
            assertThat(table).exists();
            try (StoreSession session = store.session()) {
                Record record = new Record();
                for (int i = 0; i < KEYS; i++) {
                    assertThat(session.get(key(i), record, true)).isEqualTo(Lookup.FOUND);
                    assertThat(record.hlc()).isEqualTo(800_000 + i);
                }
            }
        }
    }

    /** A store's own thread asks, in search of members that are void, and would end with any other error. */
    @Test
    void whoAsksForTheSizeOfAValueIsToldTheFile() throws IOException {
        try (Store store = open()) {
            write(store, 0, KEYS, 1);
            flush(store);
            Path table = onlyTable();
            cut(table, 0);
            assertThatThrownBy(() -> store.parts().memtables.view().tables.getFirst().isLargeValue(0))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasCauseInstanceOf(CorruptionException.class)
                    .hasMessageContaining(table.toString());
        }
    }

    @Test
    void aTableThatIsCutBeforeTheStartStopsIt() throws IOException {
        try (Store store = open()) {
            write(store, 0, KEYS, 1);
            flush(store);
        }
        Path table = onlyTable();
        cut(table, 0.5);
        assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class).hasMessageContaining(table.toString());
    }
}
