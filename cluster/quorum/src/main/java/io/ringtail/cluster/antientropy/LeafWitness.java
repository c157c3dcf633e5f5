package io.ringtail.cluster.antientropy;

import io.ringtail.cluster.message.Digest;
import io.ringtail.cluster.settle.Forgotten;
import io.ringtail.cluster.settle.SettledTimes;
import io.ringtail.engine.PlainReads;
import io.ringtail.engine.Store;
import io.ringtail.engine.StoreSession;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.record.RecordCursor;
import io.ringtail.engine.record.Shortcut;
import java.util.Arrays;

/**
 * Hashes leaves again that {@link LeafHashes} takes for unchanged. A flush or a compaction may drop dead versions
 * without marking their leaf, which only costs a needless listing. So a sum is compared while the tables are those that
 * it was made of. Safe for concurrent use.
 */
final class LeafWitness {
    /** Replicas compare the same sums again and again. A prime comes to each partition in turn. */
    private static final int USES_PER_CHECK = 17;

    /** What the sum of a leaf was made of. */
    private record Origin(long tablesHash, SettledTimes.ByPartition times) {}

    private final Store store;
    private final SettledTimes times;
    private final int tokenShift;
    private final Origin[] origins;
    private long useCount;

    LeafWitness(Store store, SettledTimes times, int leafBits) {
        this.store = store;
        this.times = times;
        tokenShift = Long.SIZE - leafBits;
        origins = new Origin[1 << leafBits];
    }

    /** Comes before the leaves from one through another are hashed. */
    synchronized void hashing(int firstLeaf, int lastLeaf) {
        Arrays.fill(origins, firstLeaf, lastLeaf + 1, new Origin(PlainReads.tablesHash(store), times.byPartition()));
    }

    synchronized boolean isDue() {
        return ++useCount % USES_PER_CHECK == 0;
    }

    /** The caller holds the write lock, and none of these leaves is marked or being hashed. */
    synchronized void check(int firstLeaf, int lastLeaf, KeyClasses classes, long[][] sums) {
        long[][] plain = new long[sums.length][lastLeaf + 1 - firstLeaf];
        Forgotten forgotten = new Forgotten(store, times);
        Digest digest = new Digest();
        try (StoreSession session = store.session();
                RecordCursor all =
                        session.scanVersions((long) firstLeaf << tokenShift, ((lastLeaf + 1L) << tokenShift) - 1)) {
            while (all.next()) {
                Key key = all.key();
                int leaf = (int) (key.token() >>> tokenShift);
                if (!origins[leaf].times.isForgotten(key.token(), forgotten.through(key, all.record()))) {
                    plain[classes.classOf(key)][leaf - firstLeaf] += digest.hash(key, all.record());
                }
            }
        }
        long tablesHash = PlainReads.tablesHash(store);
        for (int leaf = firstLeaf; leaf <= lastLeaf; leaf++) {
            for (int i = 0; i < sums.length && origins[leaf].tablesHash == tablesHash; i++) {
                if (sums[i][leaf] != 0 || plain[i][leaf - firstLeaf] != 0) {
                    Shortcut.LEAF_HASH.compare("leaf " + leaf, sums[i][leaf], plain[i][leaf - firstLeaf]);
                }
            }
        }
    }
}
