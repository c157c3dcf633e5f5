package io.ringtail.cluster.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.cluster.clock.HybridLogicalClock;
import io.ringtail.cluster.hint.ManualLoop;
import io.ringtail.engine.KeyListener;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreListener;
import io.ringtail.engine.StoreOptions;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.TokenRanges;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyWatchTest implements KeyWatch.Listener {
    private static final long START_MILLIS = 1_700_000_000_000L;
    private static final long SWEEP_MILLIS = 30;

    private final ManualLoop loop = new ManualLoop();
    private final HybridLogicalClock clock = new HybridLogicalClock(0);
    private final List<String> expired = new ArrayList<>();
    private final Map<Integer, Long> ends = new HashMap<>();
    private final List<String> expected = new ArrayList<>();
    private final List<String> optional = new ArrayList<>();
    private boolean wantsOverwritten;
    private Runnable beforeSweepReads = () -> {};

    private long nowMillis() {
        return START_MILLIS + loop.nanoTime() / 1_000_000;
    }

    /** The smaller bound holds twenty deadlines, so the watch has to walk again and again. */
    @ParameterizedTest
    @CsvSource({"5700, true", "1048576, true", "5700, false", "1048576, false"})
    void everyKeyThatExpiresIsReportedOnceAndNoOther(int bytesMax, boolean wantsOverwritten) throws IOException {
        this.wantsOverwritten = wantsOverwritten;
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        Random random = new Random(seed);
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        try (Store store = Store.open(options, StoreListener.NONE)) {
            for (int key = 0; key < 200; key++) {
                write(store, key, random);
            }
            new KeyWatch(store, this::nowMillis, loop, bytesMax, this).start();
            for (int i = 0; i < 1000; i++) {
                loop.pass(1 + random.nextInt(20));
                write(store, random.nextInt(200), random);
            }
            loop.pass(10_000);
        }
        ends.forEach((key, end) -> expected.add(key + " at " + end));
        expired.removeAll(optional);
        assertThat(expired).as("-Dringtail.seed=" + seed).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aWalkThatRanOutOfHeapGoesOn() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        long endMillis = START_MILLIS + 4000;
        try (Store store = Store.open(options, StoreListener.NONE)) {
            set(store, endMillis);
            loop.lackHeap(true);
            new KeyWatch(store, this::nowMillis, loop, 1 << 20, this).start();
            loop.pass(2000);
            loop.lackHeap(false);
            loop.pass(3000);
        }
        assertThat(expired).containsExactly("k at " + endMillis);
    }

    @Test
    void aKeyThatHasMovedAwayDoesNotExpireHere() throws IOException {
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20)
                .withTombstoneRule(TombstoneRule.KEEP);
        try (Store store = Store.open(options, StoreListener.NONE)) {
            new KeyWatch(store, this::nowMillis, loop, 1 << 20, this).start();
            Random random = new Random(1);
            for (int key = 0; key < 10; key++) {
                write(store, key, random);
            }
            store.flush();
            TokenRanges moved = new TokenRanges.Builder().add(0, -1).build().only(key -> key.userKey()[0] < '5');
            assertThat(store.discardNext(() -> moved, new HashSet<>())).isTrue();
            loop.pass(10_000);
        }
        ends.keySet().removeIf(key -> key < 5);
        ends.forEach((key, end) -> expected.add(key + " at " + end));
        assertThat(expired).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void anExpiryIsReportedAlthoughTheSweepReadsTheNextWriteBeforeTheWatchHearsOfIt() throws Exception {
        wantsOverwritten = true;
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withoutThreads()
                .withSizes(1 << 20, 1 << 20, 1 << 20, 1 << 20);
        long endMillis = START_MILLIS + 1000;
        try (Store store = Store.open(options, StoreListener.NONE)) {
            set(store, endMillis);
            HeldWrite held = new HeldWrite();
            store.addKeyListener(held);
            new KeyWatch(store, this::nowMillis, loop, 1 << 20, this).start();
            Thread writer = new Thread(() -> set(store, 0));
            beforeSweepReads = () -> {
                writer.start();
                held.awaitMerge();
            };

            loop.pass(1000 + SWEEP_MILLIS);
            writer.join();
        }
        assertThat(expired).containsExactly("k at " + endMillis);
    }

    /** Keeps a merged write from the later listeners, until the test's thread waits for the writer or its lock. */
    private static final class HeldWrite implements KeyListener {
        private final Thread sweeper = Thread.currentThread();
        private final CompletableFuture<Boolean> merged = new CompletableFuture<>();
        private final AtomicBoolean isSweeping = new AtomicBoolean();

        void awaitMerge() {
            isSweeping.set(merged.join());
        }

        @Override
        public void changed(Key key, Record written) {
            merged.complete(true);
            while (!isSweeping.get() || sweeper.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
        }

        @Override
        public void changedInPlace(Key key, long hlc, long actor) {}

        @Override
        public void cleared(int database) {}
    }

    private void set(Store store, long endMillis) {
        byte[] name = {'k'};
        Record value = new Record().setValue(clock.tick(nowMillis()), 1, endMillis, name, 0, 1);
        store.writeLock().lock();
        try (StoreSession data = store.session()) {
            data.merge(new Key().set(0, name), value);
        } finally {
            store.writeLock().unlock();
        }
    }

    private void write(Store store, int key, Random random) {
        Long before = ends.remove(key);
        if (before != null && before <= nowMillis()) {
            (wantsOverwritten || before < nowMillis() - SWEEP_MILLIS ? expected : optional).add(key + " at " + before);
        }
        long end = random.nextInt(4) == 0 ? 0 : nowMillis() + 1 + random.nextInt(4000);
        if (end != 0) {
            ends.put(key, end);
        }
        byte[] name = Integer.toString(key).getBytes(StandardCharsets.US_ASCII);
        store.writeLock().lock();
        try (StoreSession data = store.session()) {
            long overtakenHlc = clock.tick(nowMillis());
            data.merge(new Key().set(0, name), new Record().setValue(clock.tick(nowMillis()), 1, end, name, 0, 1));
            if (random.nextInt(4) == 0) {
                data.merge(new Key().set(0, name), new Record().setValue(overtakenHlc, 1, 0, name, 0, 1));
            }
        } finally {
            store.writeLock().unlock();
        }
    }

    @Override
    public void expired(Key key, Expiry expiry) {
        long endMillis = expiry.millis();
        assertThat(expiry.kind()).isEqualTo(Expiry.Kind.KEY);
        assertThat(nowMillis()).isBetween(endMillis, endMillis + SWEEP_MILLIS);
        expired.add(new String(key.userKey(), StandardCharsets.US_ASCII) + " at " + endMillis);
    }

    @Override
    public boolean awaitsWriters(Key key) {
        beforeSweepReads.run();
        return false;
    }

    @Override
    public boolean wantsOverwritten() {
        return wantsOverwritten;
    }

    @Override
    public void changed(Key key, long hlc, long actor) {}

    @Override
    public void cleared() {}

    @Override
    public void failed(IOException cause) {
        throw new UncheckedIOException(cause);
    }
}
