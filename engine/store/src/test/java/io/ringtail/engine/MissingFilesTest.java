package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.CorruptionException;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A start never passes over files without a word: neither over those that have gone, nor over those it does not know.
 */
final class MissingFilesTest {
    private static final Path DIRECTORY = Path.of("/store");

    private final SimulatedFileSystem disk = new SimulatedFileSystem();
    private final List<Path> unknown = new ArrayList<>();
    private final StoreListener listener = new StoreListener() {
        @Override
        public void unknownFile(Path file) {
            unknown.add(file);
        }
    };

    private Store open() throws IOException {
        return Store.open(StoreOptions.of(DIRECTORY).withFileSystem(disk).withoutThreads(), listener);
    }

    private static void write(Store store, String name, long hlc) throws IOException {
        try (StoreSession session = store.session()) {
            store.writeLock().lock();
            try {
                Key key = new Key().set(0, name.getBytes(StandardCharsets.US_ASCII));
                session.merge(key, new Record().setValue(hlc, store.actor(), 0, new byte[] {1}, 0, 1));
            } finally {
                store.writeLock().unlock();
            }
        }
        store.append();
    }

    private void deleteLog() throws IOException {
        for (Path file : disk.list(DIRECTORY.resolve("log"))) {
            disk.delete(file);
        }
    }

    @Test
    void aLogThatHasGoneSinceACleanStopStopsTheStart() throws IOException {
        try (Store store = open()) {
            write(store, "a", 1);
        }
        open().close();
        deleteLog();
        assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class).hasMessageContaining("the commit log is missing");
    }

    @Test
    void aLogThatHasGoneStopsTheStartAfterACrashToo() throws IOException {
        Store store = open();
        write(store, "a", 1);
        store.flush();
        write(store, "b", 2);
        store.abandon();
        deleteLog();
        assertThatThrownBy(this::open).isInstanceOf(CorruptionException.class).hasMessageContaining("the commit log is missing");
    }

    @Test
    void unknownFilesAreTold() throws IOException {
        open().close();
        Path table = DIRECTORY.resolve("tables/000000000001.sst.bak");
        Path segment = DIRECTORY.resolve("log/notes.txt");
        disk.overwrite(table, new byte[] {1});
        disk.overwrite(segment, new byte[] {1});
        open().close();
        assertThat(unknown).containsExactlyInAnyOrder(table, segment);
        assertThat(disk.exists(table)).isTrue();
    }
}
