package io.ringtail.engine;

import io.ringtail.engine.commitlog.SyncPolicy;
import io.ringtail.engine.compaction.TombstoneRule;
import io.ringtail.engine.io.FileSystem;
import io.ringtail.engine.io.LocalFileSystem;
import io.ringtail.engine.sstable.Compression;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * How a store is opened. Immutable; {@code with…} makes a changed copy.
 *
 * @param fileSystem where its files are
 * @param directory its own; created when missing
 * @param syncPolicy of the commit log
 * @param memtableBytes of one memtable
 * @param fullMemtablesMax memtables that may wait for their flush; writers are slowed before, and refused beyond
 * @param blockCacheBytes of decompressed blocks, outside the heap
 * @param compression of tables
 * @param tableBytes a table is split at about this size
 * @param logSegmentBytes of the commit log
 * @param compactionScaling between tiered and leveled, see {@link io.ringtail.engine.compaction.CompactionOptions}
 * @param threads makes the store's few threads; null when somebody calls {@link Store#runMaintenance} instead
 * @param sources of time and chance
 * @param tombstoneRule at the start; {@link Store#tombstoneRule(TombstoneRule)} changes it
 * @param memtableAgeMillis after which a memtable is written out though it is not full: what it holds keeps compaction
 * from forgetting anything that is no older
 * @param cores that write at the same time. With more than one the write lock is striped, and a flush or a compaction
 *     is shared among several threads
 * @param residentBytes the budget of the collections that stay in memory in their working form
 */
public record StoreOptions(
        FileSystem fileSystem,
        Path directory,
        SyncPolicy syncPolicy,
        long memtableBytes,
        int fullMemtablesMax,
        long blockCacheBytes,
        Compression compression,
        long tableBytes,
        long logSegmentBytes,
        int compactionScaling,
        @Nullable ThreadFactory threads,
        StoreSources sources,
        TombstoneRule tombstoneRule,
        long memtableAgeMillis,
        int cores,
        long residentBytes) {

    private static final long MEMTABLE_BYTES_MAX = 1L << 30;
    private static final long LOG_BYTES_MAX = 2L << 30;

    public StoreOptions {
        if (memtableBytes < 64 << 10 || memtableBytes > 16L << 30) {
            throw new IllegalArgumentException("memtable of " + memtableBytes + " bytes, must be 64 KiB to 16 GiB");
        }
        if (fullMemtablesMax < 1) {
            throw new IllegalArgumentException("at least one full memtable must be allowed");
        }
        if (memtableAgeMillis < 1) {
            throw new IllegalArgumentException("memtables written out after " + memtableAgeMillis + " ms");
        }
    }

    /** Resident collections get twice as much as the block cache. */
    public StoreOptions(
            FileSystem fileSystem, Path directory, SyncPolicy syncPolicy, long memtableBytes, int fullMemtablesMax,
            long blockCacheBytes, Compression compression, long tableBytes, long logSegmentBytes, int compactionScaling,
            @Nullable ThreadFactory threads, StoreSources sources, TombstoneRule tombstoneRule, long memtableAgeMillis,
            int cores) {
        this(fileSystem, directory, syncPolicy, memtableBytes, fullMemtablesMax, blockCacheBytes, compression,
                tableBytes, logSegmentBytes, compactionScaling, threads, sources, tombstoneRule, memtableAgeMillis,
                cores, 2 * blockCacheBytes);
    }

    /**
     * Bytes of the log at which it is rewritten, for a memtable of {@code usedBytes}. Where the same
     * keys are written over and over a memtable never fills, and the log behind it could not go.
     *
     * <p>A rewrite costs by what the memtable holds, so a log many times as long makes that cheap. The upper bound
     * keeps replaying the log short.
     */
    long logBytesMax(long usedBytes) {
        long bound = Math.max(2 * memtableBytes, Math.min(8 * memtableBytes, LOG_BYTES_MAX));
        return Math.max(4 * logSegmentBytes, Math.min(16 * usedBytes, bound));
    }

    /** Defaults for a store in {@code directory} of the machine's own file system. */
    public static StoreOptions of(Path directory) {
        return new StoreOptions(
                new LocalFileSystem(),
                directory,
                SyncPolicy.EVERYSEC,
                64 << 20,
                2,
                64 << 20,
                Compression.LZ4,
                64 << 20,
                64 << 20,
                2,
                Thread.ofPlatform().daemon().name("ringtail-store-", 0).factory(),
                StoreSources.SYSTEM,
                TombstoneRule.ALONE,
                600_000,
                1,
                128 << 20);
    }

    /**
     * Divides a memory limit: three eighths for memtables (the active one and two full ones; of a prepared one only the
     * bucket table is touched), an eighth for the block cache, a quarter for resident collections, the rest for all
     * else. Larger memtables would only make a start slow, so the block cache gets what they leave of their share.
     */
    public StoreOptions withMemoryLimit(long bytes) {
        long memtable = Math.clamp(bytes / 8, 1 << 20, MEMTABLE_BYTES_MAX);
        return with(draft -> {
            draft.memtableBytes = memtable;
            draft.blockCacheBytes = Math.max(bytes / 8, bytes / 2 - 3 * memtable);
            draft.logSegmentBytes = Math.clamp(memtable / 2, 1 << 20, 32 << 20);
            draft.residentBytes = bytes / 4;
        });
    }

    public StoreOptions withFileSystem(FileSystem other) {
        return with(draft -> draft.fileSystem = other);
    }

    public StoreOptions withSyncPolicy(SyncPolicy other) {
        return with(draft -> draft.syncPolicy = other);
    }

    public StoreOptions withCompression(Compression other) {
        return with(draft -> draft.compression = other);
    }

    /** Resident collections get twice as much as the block cache. */
    public StoreOptions withSizes(long newMemtableBytes, long newBlockCacheBytes, long newTableBytes, long newSegmentBytes) {
        return with(draft -> {
            draft.memtableBytes = newMemtableBytes;
            draft.blockCacheBytes = newBlockCacheBytes;
            draft.tableBytes = newTableBytes;
            draft.logSegmentBytes = newSegmentBytes;
            draft.residentBytes = 2 * newBlockCacheBytes;
        });
    }

    StoreOptions withResidentBytes(long other) {
        return with(draft -> draft.residentBytes = other);
    }

    public StoreOptions withCompactionScaling(int other) {
        return with(draft -> draft.compactionScaling = other);
    }

    public StoreOptions withThreads(ThreadFactory other) {
        return with(draft -> draft.threads = other);
    }

    /**
     * A store that starts no threads: {@link Store#runMaintenance} does what they would, and nothing waits for another
     * thread.
     */
    public StoreOptions withoutThreads() {
        return with(draft -> draft.threads = null);
    }

    public StoreOptions withSources(StoreSources other) {
        return with(draft -> draft.sources = other);
    }

    public StoreOptions withTombstoneRule(TombstoneRule other) {
        return with(draft -> draft.tombstoneRule = other);
    }

    public StoreOptions withDirectory(Path other) {
        return with(draft -> draft.directory = other);
    }

    public StoreOptions withMemtableAge(long millis) {
        return with(draft -> draft.memtableAgeMillis = millis);
    }

    public StoreOptions withCores(int other) {
        return with(draft -> draft.cores = other);
    }

    private StoreOptions with(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return draft.toOptions();
    }

    /** A copy of these options that can be changed. */
    private final class Draft {
        FileSystem fileSystem = fileSystem();
        Path directory = directory();
        SyncPolicy syncPolicy = syncPolicy();
        long memtableBytes = memtableBytes();
        int fullMemtablesMax = fullMemtablesMax();
        long blockCacheBytes = blockCacheBytes();
        Compression compression = compression();
        long tableBytes = tableBytes();
        long logSegmentBytes = logSegmentBytes();
        int compactionScaling = compactionScaling();
        @Nullable ThreadFactory threads = threads();
        StoreSources sources = sources();
        TombstoneRule tombstoneRule = tombstoneRule();
        long memtableAgeMillis = memtableAgeMillis();
        int cores = cores();
        long residentBytes = residentBytes();

        StoreOptions toOptions() {
            return new StoreOptions(
                    fileSystem, directory, syncPolicy, memtableBytes, fullMemtablesMax, blockCacheBytes, compression,
                    tableBytes, logSegmentBytes, compactionScaling, threads, sources, tombstoneRule, memtableAgeMillis,
                    cores, residentBytes);
        }
    }
}
