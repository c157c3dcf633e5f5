package io.ringtail.engine.sstable;

import io.ringtail.engine.io.MappedFaults;
import io.ringtail.engine.record.Key;
import java.util.Arrays;

/**
 * Brings what lookups in tables will read into the processor's caches: filter, index, the block cache's bucket, the
 * block's tokens and the record. Each of these is a cache miss that waits for the one before. So each step is taken for
 * all keys before the next one, and the misses of a step overlap. Confined to one thread.
 */
public final class TablePrefetch {
    /** Of the tables whose range has a key, only the newest ones are looked at. */
    private static final int TABLES_MAX = 6;

    /** One key on its way. */
    private static final class Probe {
        final Sstable[] tables = new Sstable[TABLES_MAX];
        int tableCount;
        Key key = new Key();
        long filterHash;
        long blockId;
        long position;
    }

    private final Probe[] probes;
    private int count;

    @SuppressWarnings("UnusedVariable") // written so that reads are not optimized away
    private long touched;

    public TablePrefetch(int keysMax) {
        probes = new Probe[keysMax];
        Arrays.setAll(probes, _ -> new Probe());
    }

    /** Begins a key. The tables that may have it follow, the newest first. */
    public void add(Key key) {
        Probe probe = probes[count++];
        probe.key = key;
        probe.filterHash = key.filterHash();
        probe.tableCount = 0;
    }

    /** Returns whether more tables are wanted for the last key. The caller holds the table until {@link #run} ends. */
    public boolean addTable(Sstable table) {
        Probe probe = probes[count - 1];
        probe.tables[probe.tableCount++] = table;
        return probe.tableCount < TABLES_MAX;
    }

    /** Prefetches the keys that were added, and forgets them. */
    public void run() {
        try {
            try {
                touchFilters();
                touchIndexes();
                touchBuckets();
            } finally {
                MappedFaults.deliver();
            }
            touchBlocks();
        } catch (IndexOutOfBoundsException | InternalError metAgainByTheRead) {
            return;
        } finally {
            count = 0;
        }
    }

    private void touchFilters() {
        for (int i = 0; i < count; i++) {
            Probe probe = probes[i];
            for (int table = 0; table < probe.tableCount; table++) {
                touched += probe.tables[table].filter.touch(probe.filterHash);
            }
        }
    }

    /** Leaves the probes whose key passes a filter, each with that table as its first. */
    private void touchIndexes() {
        int left = 0;
        for (int i = 0; i < count; i++) {
            Probe probe = probes[i];
            for (int table = 0; table < probe.tableCount; table++) {
                if (probe.tables[table].filter.mayContain(probe.filterHash)) {
                    probe.tables[0] = probe.tables[table];
                    probes[i] = probes[left];
                    probes[left++] = probe;
                    break;
                }
            }
        }
        count = left;
        for (int i = 0; i < count; i++) {
            touched += probes[i].tables[0].index.touch(probes[i].key.token());
        }
    }

    private void touchBuckets() {
        for (int i = 0; i < count; i++) {
            Probe probe = probes[i];
            probe.blockId = BlockCache.id(probe.tables[0].fileId(), Math.max(0, probe.tables[0].index.find(probe.key)));
        }
        for (int i = 0; i < count; i++) {
            touched += probes[i].tables[0].ring.touchBucket(probes[i].blockId);
        }
    }

    private void touchBlocks() {
        for (int i = 0; i < count; i++) {
            probes[i].position = probes[i].tables[0].ring.guess(probes[i].blockId);
        }
        for (int i = 0; i < count; i++) {
            touched += CachedBlock.touchTokens(probes[i].tables[0].ring, probes[i].position);
        }
        for (int i = 0; i < count; i++) {
            touched += CachedBlock.touchEntry(probes[i].tables[0].ring, probes[i].position, probes[i].key.token());
        }
    }
}
