package io.ringtail.cluster.leader;

import java.util.concurrent.atomic.AtomicLong;

/**
 * What has one leader: a partition, for all keyspaces that replicate it in the same way. It holds the terms that this
 * node knows, and outlives changes of the ring. Safe for concurrent use, as the fields say.
 */
public final class Shard {

    static final int PARTITION_BITS = 16;

    /** The same on all nodes: a hash of the first keyspace's prefix, then the partition. */
    public final long id;

    /** Counts this node's shards from 0. */
    final int number;

    /** Entries of lower terms are refused. Written under the store's write lock. */
    volatile long promised;

    /** Each entry of a lower term is in the stores of a majority, or will never be committed. Written likewise. */
    volatile long established;

    /** The term in which this node grants locks; 0 when it grants none. */
    final AtomicLong serving = new AtomicLong();

    Shard(long id, int number) {
        this.id = id;
        this.number = number;
    }

    public int partition() {
        return (int) id & ((1 << PARTITION_BITS) - 1);
    }

    /** The term that a slot lock of this node is worth, asked after it was taken; 0 when it is worth nothing. */
    public long term() {
        return serving.get();
    }

    /** Whether this node knows that a term has a successor. */
    public boolean isOver(long term) {
        return promised > term;
    }
}
