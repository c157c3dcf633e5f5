package io.ringtail.engine.sstable;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.Record;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockCacheTest {
    private static final byte[] BLOCK = new byte[4000];

    @TempDir
    Path directory;

    private final long seed = Long.getLong("ringtail.seed", System.nanoTime());

    @Test
    void blockThatIsHitOutlivesManyLaps() {
        try (BlockRing ring = new BlockRing(1 << 20)) {
            ring.expect(Long.MAX_VALUE);
            ring.put(1, BLOCK, BLOCK.length, true);
            ring.put(2, BLOCK, BLOCK.length, true);
            for (long id = 3; id < 2000; id++) {
                ring.put(id, BLOCK, BLOCK.length, true);
                assertThat(ring.find(1)).as("before block %d", id).isNotEqualTo(BlockRing.ABSENT);
                ring.hit(1, ring.find(1), BLOCK.length);
            }
            assertThat(ring.find(2)).isEqualTo(BlockRing.ABSENT);
        }
    }

    @Test
    void memoryFollowsTheTablesAndGoesWithTheLast() {
        BlockCache cache = new BlockCache(64 << 20);
        BlockRing ring = cache.join(1 << 20);
        for (long id = 1; id < 5000; id++) {
            ring.put(id, BLOCK, BLOCK.length, true);
        }
        assertThat(cache.bytes()).isBetween(1L << 20, 4L << 20);
        cache.leave(ring, 1 << 20);
        assertThat(cache.bytes()).isZero();
    }

    @Test
    void indexGrowsWithTheTables() {
        try (BlockRing ring = new BlockRing(2L << 30)) {
            ring.expect(1 << 20);
            ring.put(1, BLOCK, BLOCK.length, true);
            assertThat(ring.touchedBytes()).isLessThan(2 << 20);

            ring.expect(1 << 30);
            long blocks = 200_000;
            for (long id = 1; id <= blocks; id++) {
                ring.put(id, BLOCK, 8, true);
            }
            assertThat(LongStream.rangeClosed(1, blocks)
                            .filter(id -> ring.find(id) == BlockRing.ABSENT)
                            .count())
                    .isLessThan(blocks / 1000);
        }
    }

    /** The cache has room for a few blocks only, so each is overwritten while other threads read it. */
    @Test
    void readersNeverSeeAnOverwrittenBlock() throws Exception {
        Key[] keys = keys(200);
        BlockCache cache = new BlockCache(17 << 10);
        Sstable table = open(cache, keys, 300);
        List<Callable<Integer>> readers = IntStream.range(0, 4)
                .<Callable<Integer>>mapToObj(i -> () -> readAtRandom(table, keys, seed + i, 100_000))
                .toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(readers.size())) {
            for (Future<Integer> wrong : threads.invokeAll(readers)) {
                assertThat(wrong.get()).as("wrong records, seed %d", seed).isZero();
            }
        }
        assertThat(cache.hits()).isPositive();
        table.release();
    }

    @Test
    void hitsAndMissesLeaveNoGarbage() throws IOException {
        Key[] keys = keys(2000);
        BlockCache cache = new BlockCache(256 << 10);
        Sstable table = open(cache, keys, 300);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertThat(readAtRandom(table, keys, seed, 1000)).isZero();
        long before = threads.getCurrentThreadAllocatedBytes();
        int wrong = readAtRandom(table, keys, seed, 20_000);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
        assertThat(wrong).isZero();
        assertThat(Math.min(cache.hits(), cache.misses())).isGreaterThan(2000);
        table.release();
    }

    /** Returns how many records were wrong. */
    private static int readAtRandom(Sstable table, Key[] keys, long seed, int count) throws IOException {
        Random random = new Random(seed);
        Record record = new Record();
        int wrong = 0;
        for (int i = 0; i < count; i++) {
            int index = random.nextInt(keys.length);
            boolean isRight = table.get(keys[index], keys[index].filterHash(), record, true) == Lookup.FOUND
                    && record.hlc() == index + 1
                    && record.valueArray()[record.valueOffset() + record.valueSize() - 1] == (byte) index;
            wrong += isRight ? 0 : 1;
        }
        return wrong;
    }

    private static Key[] keys(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Key().set(0, ("key" + i).getBytes(StandardCharsets.US_ASCII)))
                .sorted((a, b) -> Long.compareUnsigned(a.token(), b.token()))
                .toArray(Key[]::new);
    }

    private Sstable open(BlockCache cache, Key[] keys, int valueSize) throws IOException {
        LocalFileSystem files = new LocalFileSystem();
        Path path = SstableFiles.path(directory, 7);
        try (SstableWriter writer = new SstableWriter(files, path, 1, 7, SstableOptions.DEFAULT)) {
            byte[] value = new byte[valueSize];
            for (int i = 0; i < keys.length; i++) {
                Arrays.fill(value, (byte) i);
                writer.add(keys[i], new Record().setValue(i + 1, 1, 0, value, 0, value.length));
            }
            writer.finish();
        }
        return Sstable.open(new SstableContext(files, cache, Runnable::run, (_, _) -> {}), path, 7);
    }
}
