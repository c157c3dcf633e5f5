package io.ringtail.cluster.shard;

import io.ringtail.engine.record.HashSlot;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The terms that every write looks at, for the shards of one keyspace, by partition. They stand side by side because an
 * object for each shard costs a cache miss for each write. Safe for concurrent use.
 */
final class Terms {
    /** Entries of lower terms are refused. Written under the store's write lock. */
    final AtomicLongArray promised = new AtomicLongArray(HashSlot.COUNT);
    /** The term in which this node grants locks; 0 when it grants none. */
    final AtomicLongArray serving = new AtomicLongArray(HashSlot.COUNT);
}
