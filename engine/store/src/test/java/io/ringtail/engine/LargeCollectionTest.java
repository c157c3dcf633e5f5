package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.record.Context;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.MemberKeys;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A collection that fills many tables, all of one token. */
class LargeCollectionTest {
    private static final int BYTES = 24 << 20;

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private long nowNanos;

    @ParameterizedTest
    @ValueSource(ints = {3000, 1_200_000})
    void compactionComesToRestAndItsSpaceIsFreeSoonAfterItsDeletion(int elementBytes) throws IOException {
        StoreOptions options = StoreOptions.of(directory)
                .withSizes(4 << 20, 1 << 20, 3 << 20, 4 << 20)
                .withSources(new StoreSources(() -> nowNanos / 1_000_000, () -> nowNanos, random::nextLong))
                .withoutThreads();
        try (Store store = Store.open(options, StoreListener.NONE)) {
            Key key = new Key().set(0, new byte[] {'k'});
            Record header = new Record().changeMembers(10, 1, Record.TYPE_SET, true, new Context(), true, 0).detach();
            write(store, key, header);
            byte[] value = new byte[elementBytes];
            for (int bytes = 0; bytes < BYTES; bytes += elementBytes) {
                random.nextBytes(value);
                write(store, MemberKeys.set(new Key(), key, Record.TYPE_SET, value, 0, Long.BYTES),
                        new Record().addSibling(10, 1, null, value, 0, value.length, 0));
            }
            store.flush();
            rest(store);
            assertThat(store.statistics().tableBytes()).isGreaterThan(BYTES);

            write(store, key, header.addTombstone(20, 1, new Context().of(header)));
            for (int second = 0; second < 300; second++) {
                nowNanos += TimeUnit.SECONDS.toNanos(1);
                rest(store);
            }
            assertThat(store.statistics().tableBytes()).isLessThan(BYTES / 100);
        }
    }

    private static void write(Store store, Key key, Record record) throws IOException {
        store.writeLock().lock();
        try (StoreSession session = store.session()) {
            session.merge(key, record);
        } finally {
            store.writeLock().unlock();
        }
        store.append();
        rest(store);
    }

    private static void rest(Store store) {
        for (int tasks = 0; store.runMaintenance(); tasks++) {
            assertThat(tasks).as("tasks in a row").isLessThan(50);
        }
    }
}
