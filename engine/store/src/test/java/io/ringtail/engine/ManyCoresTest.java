package io.ringtail.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.io.SimulatedFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Stripes;
import io.ringtail.engine.record.ValuePatch;
import io.ringtail.engine.sstable.Compression;
import io.ringtail.engine.sstable.Lookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store with several writers at once, and with flushes and compactions that several threads share. */
final class ManyCoresTest {

    private static final int WRITERS = 4;
    private static final int ACCOUNTS = 300;
    private static final int COUNTERS = 5;
    private static final int TURNS_MAX = 3000;

    private final AtomicLong clock = new AtomicLong();

    private static Key key(int number) {
        return new Key().set(0, ByteBuffer.allocate(4).putInt(number).array());
    }

    private static long read(StoreSession session, Key key) throws IOException {
        Record record = new Record();
        return session.get(key, record, true) == Lookup.FOUND
                ? ByteBuffer.wrap(record.value()).getLong()
                : 0;
    }

    private void write(StoreSession session, Key key, long number, int size) {
        byte[] value = ByteBuffer.allocate(size).putLong(number).array();
        session.merge(key, new Record().setValue(clock.incrementAndGet(), 1, 0, value, 0, size));
    }

    /** Each turn moves money and writes its number to the writer's own key. Returns the last durable turn. */
    private long transferUntilThePowerIsCut(Store store, Key own, SplittableRandom random) {
        long acknowledged = 0;
        try (StoreSession session = store.session()) {
            for (long turn = 1; turn <= TURNS_MAX && store.refusal() == null; turn++) {
                Key from = key(random.nextInt(ACCOUNTS));
                Key to = key(random.nextInt(ACCOUNTS));
                boolean takesAll = random.nextInt(20) == 0;
                store.writeLock().lock(takesAll ? Stripes.ALL : Stripes.of(from) | Stripes.of(to) | Stripes.of(own));
                try {
                    write(session, from, read(session, from) - 1, 8 + random.nextInt(400));
                    write(session, to, read(session, to) + 1, 8 + random.nextInt(400));
                    write(session, own, turn, 8);
                } finally {
                    store.writeLock().unlock();
                }
                session.release();
                if (random.nextInt(8) == 0) {
                    long ignored = store.append();
                    store.awaitDurable();
                    acknowledged = turn;
                }
            }
        } catch (IOException thePowerIsCut) {
            return acknowledged;
        }
        return acknowledged;
    }

    @Test
    void transfersOfSeveralThreadsSurviveAPowerCutWholeOrNotAtAll() throws Exception {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < 15; round++) {
            SimulatedFileSystem files = new SimulatedFileSystem();
            StoreOptions options = StoreOptions.of(Path.of("/store"))
                    .withFileSystem(files)
                    .withSyncPolicy(SyncPolicy.ALWAYS)
                    .withSizes(128 << 10, 1 << 20, 64 << 10, 64 << 10)
                    .withCores(WRITERS);
            Store store = Store.open(options, StoreListener.NONE);
            files.cutPowerAtChange(files.changes() + 20 + random.nextInt(1000));
            List<Callable<Long>> writers = new ArrayList<>();
            for (int writer = 0; writer < WRITERS; writer++) {
                Key own = key(ACCOUNTS + writer);
                SplittableRandom draws = random.split();
                writers.add(() -> transferUntilThePowerIsCut(store, own, draws));
            }
            List<Future<Long>> acknowledged;
            try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
                acknowledged = threads.invokeAll(writers);
            }
            store.abandon();
            files.powerCut(random);
            files.heal();
            checkAccounts(options, acknowledged, "seed " + seed + ", round " + round);
        }
    }

    private static void checkAccounts(StoreOptions options, List<Future<Long>> acknowledged, String where)
            throws Exception {
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            long sum = 0;
            for (int account = 0; account < ACCOUNTS; account++) {
                sum += read(session, key(account));
            }
            assertThat(sum).as(where).isZero();
            for (int writer = 0; writer < WRITERS; writer++) {
                assertThat(read(session, key(ACCOUNTS + writer)))
                        .as(where)
                        .isGreaterThanOrEqualTo(acknowledged.get(writer).get());
            }
        }
    }

    /** Each patch names the version before it, so a replay in another order would leave some out. */
    private void countByPatches(Store store, SplittableRandom random) {
        try (StoreSession session = store.session()) {
            for (int turn = 0; turn < TURNS_MAX; turn++) {
                Key key = key(random.nextInt(COUNTERS));
                store.writeLock().lock(random.nextInt(500) == 0 ? Stripes.ALL : Stripes.of(key));
                try {
                    Record held = new Record();
                    assertThat(session.get(key, held, true)).isEqualTo(Lookup.FOUND);
                    byte[] next = ByteBuffer.allocate(8)
                            .putLong(read(session, key) + 1)
                            .array();
                    ValuePatch patch = new ValuePatch()
                            .base(held.hlc(), held.actor())
                            .version(clock.incrementAndGet(), 1, 0)
                            .bytes(0, next, 0, next.length);
                    assertThat(session.patch(key, patch, true)).isTrue();
                } finally {
                    store.writeLock().unlock();
                }
                if (random.nextInt(50) == 0) {
                    long ignored = store.append();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void theLogHasTheChangesOfEachKeyInTheirOrder() throws Exception {
        long seed = Long.getLong("ringtail.seed", System.nanoTime());
        SplittableRandom random = new SplittableRandom(seed);
        StoreOptions options = StoreOptions.of(Path.of("/store"))
                .withFileSystem(new SimulatedFileSystem())
                .withCores(WRITERS);
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session();
                ExecutorService threads = Executors.newFixedThreadPool(WRITERS)) {
            store.writeLock().lock();
            try {
                IntStream.range(0, COUNTERS).forEach(counter -> write(session, key(counter), 0, 5000));
            } finally {
                store.writeLock().unlock();
            }
            List<Callable<Object>> writers = new ArrayList<>();
            for (int writer = 0; writer < WRITERS; writer++) {
                SplittableRandom draws = random.split();
                Runnable counting = () -> countByPatches(store, draws);
                writers.add(Executors.callable(counting));
            }
            for (Future<Object> writer : threads.invokeAll(writers)) {
                assertThat(writer.get()).isNull();
            }
        }
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            long sum = 0;
            for (int counter = 0; counter < COUNTERS; counter++) {
                sum += read(session, key(counter));
            }
            assertThat(sum).as("seed " + seed).isEqualTo(WRITERS * TURNS_MAX);
        }
    }

    @Test
    void sharedFlushesAndCompactionsKeepEveryRecordOnce(@TempDir Path directory) throws IOException {
        int count = 10_000;
        List<Thread> made = new CopyOnWriteArrayList<>();
        StoreOptions options = StoreOptions.of(directory)
                .withSizes(64 << 20, 1 << 20, 32 << 20, 64 << 20)
                .withCompactionScaling(0)
                .withCompression(Compression.NONE)
                .withCores(4)
                .withThreads(task -> {
                    Thread thread = new Thread(task);
                    made.add(thread);
                    return thread;
                });
        try (Store store = Store.open(options, StoreListener.NONE);
                StoreSession session = store.session()) {
            for (int version = 1; version <= 2; version++) {
                for (int i = 0; i < count; i++) {
                    store.writeLock().lock(Stripes.of(key(i)));
                    write(session, key(i), version, 4000);
                    store.writeLock().unlock();
                }
                store.flush();
            }
            store.compact();
            assertThat(sharesAmong(made))
                    .as("one for each flush, and the compactions'")
                    .isGreaterThan(2);
            assertThat(store.statistics().tableBytes()).isBetween(4000L * count, 4200L * count);
            int found = 0;
            try (RecordCursor all = session.scan(0, -1)) {
                for (; all.next(); found++) {
                    assertThat(ByteBuffer.wrap(all.record().value()).getLong()).isEqualTo(2);
                }
            }
            assertThat(found).isEqualTo(count);
        }
    }

    private static long sharesAmong(List<Thread> threads) {
        return threads.stream()
                .filter(thread -> thread.getName().equals("store-share"))
                .count();
    }
}
