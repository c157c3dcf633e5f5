package io.ringtail.server.command;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.execution.LocalCoordinator;
import io.ringtail.cluster.view.Commit;
import io.ringtail.cluster.view.Source;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Stripes;
import io.ringtail.server.process.Loops;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;

/** A real store on a simulated disk, with a clock that tests may set. Closed by the test that has made it. */
public final class MemoryStore implements AutoCloseable {
    public final Store store;
    public final LocalCoordinator node;
    /** 0 is the time of the machine. */
    public volatile long nowMillis;

    public MemoryStore(long nowMillis) {
        this.nowMillis = nowMillis;
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withCores(Loops.COUNT)
                .withFileSystem(new SimulatedFileSystem())
                .withSyncPolicy(SyncPolicy.NO)
                .withSizes(32 << 20, 1 << 20, 1 << 20, 32 << 20);
        try {
            store = Store.open(options, StoreListener.NONE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        node = new LocalCoordinator(store, () -> this.nowMillis == 0 ? System.currentTimeMillis() : this.nowMillis);
    }

    /** What is told of each call of an intercepted source or commit. */
    public interface Interceptor {
        Object call(String method, Object[] arguments, Callable<Object> original) throws Exception;
    }

    /** For {@link Execution#intercept}. */
    public static <T> UnaryOperator<T> around(Class<T> type, Interceptor interceptor) {
        return real -> type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
            try {
                return interceptor.call(method.getName(), arguments, () -> method.invoke(real, arguments));
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    /** How many records commands have looked for. */
    public long reads() {
        return node.readHits() + node.readMisses();
    }

    /** Puts a key where its hash would not. */
    public void putAt(long token, String userKey) {
        Key key = new Key().set(0, userKey.getBytes(StandardCharsets.ISO_8859_1));
        byte[] encoded = ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())).putLong(0, token).array();
        try (Execution execution = Execution.alone(node, true)) {
            execution.enter(Stripes.ALL);
            execution.view().write(key.setEncoded(encoded, 0, encoded.length), encoded, 0, 0, 0);
            execution.commit();
            execution.exit();
        }
    }

    @Override
    public void close() throws IOException {
        store.close();
    }

    /** Puts something between commands and the store of a node alone, so that a test can inject faults there. */
    public static void intercept(Execution execution, UnaryOperator<Source> source, UnaryOperator<Commit> commit) {
        execution.overlay.use(source.apply(execution.overlay.source()), commit.apply(execution.overlay.commit()));
    }
}
