package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.io.WritableFile;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A turn that has seen a write waits for the log, whichever thread has taken that write into its frame. */
class UnloggedWritesTest {
    private final SimulatedFileSystem disk = new SimulatedFileSystem();
    private Runnable beforeWrite = () -> {};

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void frameIsPendingWhileAnotherThreadWritesIt(int loops) throws IOException {
        try (Store store = open(loops)) {
            List<Boolean> seen = new ArrayList<>();
            write(store);
            beforeWrite = () ->
                    seen.add(CompletableFuture.supplyAsync(store::hasPending).join());
            store.append();
            beforeWrite = () -> {};

            assertThat(seen).containsOnly(true);
            assertThat(store.hasPending()).isFalse();
        }
    }

    @Test
    void frameIsPendingAfterItsWriteHasFailed() throws IOException {
        try (Store store = open(2)) {
            write(store);
            disk.failAll(SimulatedFileSystem.Operation.WRITE, new IOException("no write"));
            assertThatThrownBy(store::append).hasMessageContaining("no write");
            disk.heal();

            assertThat(store.hasPending()).isTrue();
            store.append();
            assertThat(store.hasPending()).isFalse();
        }
    }

    private Store open(int loops) throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(watched(FileSystem.class, disk))
                .withSizes(64 << 10, 0, 64 << 10, 64 << 10)
                .withCores(loops)
                .withoutThreads();
        return Store.open(options, StoreListener.NONE);
    }

    private static void write(Store store) {
        Key key = new Key().set(0, new byte[] {1});
        store.writeLock().lock(Stripes.of(key));
        try (StoreSession session = store.session()) {
            session.merge(key, new Record().setTombstone(1, 1));
        } finally {
            store.writeLock().unlock();
        }
    }

    private <T> T watched(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, values) -> {
            if (method.getName().equals("write")) {
                beforeWrite.run();
            }
            try {
                Object result = method.invoke(target, values);
                return result instanceof WritableFile file ? watched(WritableFile.class, file) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }
}
