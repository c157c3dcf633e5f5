package io.ringtail.cluster.collection;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.ringtail.cluster.replica.NodeClock;
import io.ringtail.cluster.scan.KnownMembers;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.engine.Store;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.Page;
import io.ringtail.engine.tree.PageId;
import io.ringtail.engine.tree.TreeShape;

/**
 * What the {@link CollectionView}s of all threads of a node share: its limits and its caches. Safe for concurrent use.
 */
public final class NodeCollections {
    /** Elements that a header holds itself, unless it is to be otherwise. */
    public static final int HELD_MAX = 128;

    /**
     * The cache of decoded pages is for the upper levels of the trees in use. A young collection copies what is new in
     * it, so it is small. Other pages are decoded from the memtable or the block cache.
     */
    private static final long CACHE_BYTES = 12 << 20;

    final Store store;
    final NodeClock clock;
    final int heldMax;
    final FieldCounts fieldCounts;
    final Cache<PageId, Page> pages = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(CACHE_BYTES)
            .weigher((PageId _, Page page) -> page.heapBytes())
            .build();

    private final KnownMembers knownMembers = new KnownMembers();

    /** @param heldMax elements of a collection that is one record */
    public NodeCollections(Store store, NodeClock clock, int heldMax) {
        this.store = store;
        this.fieldCounts = new FieldCounts(store);
        this.clock = clock;
        this.heldMax = heldMax;
    }

    public KnownMembers knownMembers() {
        return knownMembers;
    }

    /** A collection gets an inode when it outgrows this count. A copy of so many entries stays on an event loop. */
    int countWithoutInodeMax() {
        return heldMax < HELD_MAX ? heldMax + 2 : BulkWrites.LONG_COUNT;
    }

    /** A node that keeps its collections smaller than usual does so with trees, too. */
    TreeShape treeShape(CollectionType type) {
        if (heldMax < HELD_MAX) {
            return TreeShape.TINY;
        }
        return type == CollectionType.SORTED_SET ? TreeShape.NARROW : TreeShape.USUAL;
    }
}
