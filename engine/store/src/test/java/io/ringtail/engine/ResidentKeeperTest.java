package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.io.Courtesy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.io.ThreadNice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

final class ResidentKeeperTest {
    private final Map<String, Boolean> givesWayByThread = new ConcurrentHashMap<>();

    /** A thread gets a new {@link Courtesy} when it lowers its priority. */
    private Thread newThread(Runnable work) {
        return new Thread(() -> {
            Courtesy before = ThreadNice.courtesy();
            work.run();
            givesWayByThread.put(Thread.currentThread().getName(), !before.equals(ThreadNice.courtesy()));
        });
    }

    @Test
    void writeBacksKeepTheirPriorityBecauseTheyHoldTheWriteLock() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withThreads(this::newThread)
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);

        Store.open(options, StoreListener.NONE).close();

        assertThat(givesWayByThread).containsEntry("store-flush", true).containsEntry("store-resident", false);
    }
}
