package io.ringtail.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.cluster.stamp.Stamps;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSources;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.Stripes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReplicaDataTest {
    private static final int KEYS = 20_000;

    private long wallMillis = 1_000_000;
    private long nextRandom = 1;
    private long nanos;

    /** Else whoever walks the database passes it all, until so much is written that the memtable is full. */
    @Test
    void whatIsClearedInAClusterDoesNotStayInMemory() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(16 << 20, 0, 1 << 20, 16 << 20)
                .withSources(new StoreSources(() -> wallMillis, () -> nanos, () -> nextRandom++))
                .withoutThreads();
        AtomicInteger flushes = new AtomicInteger();
        StoreListener listener = new StoreListener() {
            @Override
            public void flushed(long entries, long memtableBytes, long tableBytes, long nanos) {
                flushes.incrementAndGet();
            }
        };
        try (Store store = Store.open(options, listener);
                ReplicaData data =
                        new ReplicaData(store, new SettledTimes(0, Set.of()), new UnappliedKeys(1),
                                new Stamps(store, null, new AtomicLong(), Set.of()),
                                (_, _, _, _) -> {}, Set.of())) {
            Key key = new Key();
            Record record = new Record();
            data.lock(Stripes.ALL);
            for (int i = 0; i < KEYS; i++) {
                // One of another database stays.
                key.set(i == 0 ? 1 : 0, ("key" + i).getBytes(StandardCharsets.UTF_8));
                data.accept(key, record.setValue((wallMillis << 16) + i, 1, 0, new byte[1], 0, 1), true);
            }
            data.unlock();
            maintain(store);
            assertThat(flushes).hasValue(0);
            wallMillis += 2_000;
            data.lock(Stripes.ALL);
            data.clear(0, wallMillis << 16);
            data.unlock();
            maintain(store);
            assertThat(flushes).hasValue(1);
        }
    }

    private void maintain(Store store) {
        while (store.runMaintenance()) {
            nanos++;
        }
    }
}
