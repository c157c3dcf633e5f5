package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A flush or a compaction for which there is no memory fails like one on a full disk: its thread lives, and tries
 * again.
 */
class FullHeapTest {
    /** As a cursor tells it of a large value. */
    private static final String CURSOR = " of a cursor";

    /** As many as are merged. */
    private static final int TABLES = 4;

    private static final AtomicReference<String> NO_MEMORY_IN = new AtomicReference<>("");

    private static FileSystem files() {
        FileSystem local = new LocalFileSystem();
        return (FileSystem) Proxy.newProxyInstance(
                FileSystem.class.getClassLoader(), new Class<?>[] {FileSystem.class}, (proxy, method, arguments) -> {
                    boolean isOfTable = arguments != null && arguments.length > 0 && arguments[0].toString().contains("tables");
                    if (isOfTable && NO_MEMORY_IN.get().startsWith(method.getName())) {
                        OutOfMemoryError error = new OutOfMemoryError("on purpose");
                        if (NO_MEMORY_IN.get().endsWith(CURSOR)) {
                            throw new UncheckedIOException(new IOException("there is not enough memory now for a value", error));
                        }
                        throw error;
                    }
                    try {
                        return method.invoke(local, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"create", "map", "create" + CURSOR})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD, unit = TimeUnit.SECONDS)
    void aFlushWithoutMemoryIsTriedAgain(String call, @TempDir Path directory) throws IOException {
        Key key = new Key().set(0, "a".getBytes(StandardCharsets.UTF_8));
        try (Store store = Store.open(StoreOptions.of(directory).withFileSystem(files()), StoreListener.NONE);
                StoreSession session = store.session()) {
            write(store, session, key, 1);
            NO_MEMORY_IN.set(call);
            assertThatThrownBy(store::flush).isInstanceOf(IOException.class).hasMessageContaining("not enough memory");
            NO_MEMORY_IN.set("");
            store.flush();
            assertThat(store.statistics().tableCount()).isEqualTo(1);
            assertThat(session.get(key, new Record(), true)).isEqualTo(Lookup.FOUND);
        } finally {
            NO_MEMORY_IN.set("");
        }
    }

    @Test
    void aCompactionWithoutMemoryLeavesItsTablesAndIsDoneLater(@TempDir Path directory) throws IOException {
        Key key = new Key().set(0, "a".getBytes(StandardCharsets.UTF_8));
        StoreListener listener = new StoreListener() {
            private int flushes;

            @Override
            public void flushed(long entries, long memtableBytes, long tableBytes, long nanos) {
                if (++flushes == TABLES) {
                    NO_MEMORY_IN.set("create");
                }
            }
        };
        try (Store store = Store.open(StoreOptions.of(directory).withFileSystem(files()).withoutThreads(), listener);
                StoreSession session = store.session()) {
            for (int i = 1; i <= TABLES; i++) {
                write(store, session, key, i);
                store.parts().memtables.rotateIfActive(store.parts().memtables.view().active);
                while (store.parts().memtables.view().full.size() > 0) {
                    assertThat(store.runMaintenance()).isTrue();
                }
            }
            assertThatThrownBy(store::compact)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("not enough memory");
            assertThat(store.statistics().tableCount()).isEqualTo(TABLES);
            NO_MEMORY_IN.set("");
            store.compact();
            assertThat(store.statistics().tableCount()).isLessThan(TABLES);
            assertThat(session.get(key, new Record(), true)).isEqualTo(Lookup.FOUND);
        } finally {
            NO_MEMORY_IN.set("");
        }
    }

    private static void write(Store store, StoreSession session, Key key, long hlc) {
        store.writeLock().lock();
        try {
            session.merge(key, new Record().setValue(hlc, 1, 0, new byte[] {'v'}, 0, 1));
        } finally {
            store.writeLock().unlock();
        }
    }
}
