package io.ringtail.cluster.shard;

import io.ringtail.engine.record.HashSlot;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * What has one leader: a partition, for all keyspaces that replicate it in the same way. It holds the terms that this
 * node knows, and outlives changes of the ring. Safe for concurrent use, as the fields say.
 */
public final class Shard {

    /** The winner of an election, whose claim is expected until some time. */
    public record Elected(long memberId, long term, long dueNanos) {}

    static final int PARTITION_BITS = 16;

    /** The same on all nodes: a hash of the first keyspace's prefix, then the partition. */
    public final long id;

    /** Counts the commits of this node as a primary whose locks are free, and which still wait for replicas. */
    public final AtomicInteger unledWrites = new AtomicInteger();

    /** Counts this node's shards from 0. */
    final int number;

    final Terms terms;

    /** Each entry of a lower term is in the stores of a majority, or will never be committed. Written under the lock. */
    volatile long established;

    /** The last term that this node has granted since its start; 0 if none. Written under the lock. */
    volatile long granted;

    /** Whether a term that was {@link #granted} has been established. Written under the lock. */
    private volatile boolean isReelected;

    /** Written under the lock. */
    private volatile @Nullable Elected unclaimed;

    Shard(long id, int number, Terms terms) {
        this.terms = terms;
        this.id = id;
        this.number = number;
    }

    public int partition() {
        return partitionOf(id);
    }

    public static int partitionOf(long id) {
        return (int) id & ((1 << PARTITION_BITS) - 1);
    }

    public long promised() {
        return terms.promised.get(partition());
    }

    /** The caller holds the store's write lock. */
    void promise(long term) {
        terms.promised.set(partition(), Math.max(term, promised()));
    }

    /** The caller holds the store's write lock. */
    public void establish(long term) {
        established = term;
        isReelected |= term == granted;
        promise(term);
    }

    /** Whether a leader has been elected since this node's start. */
    public boolean isReelected() {
        return isReelected;
    }

    /** Of a start. The caller holds the store's write lock. */
    public void restore(long promised, long established) {
        promise(promised);
        this.established = established;
    }

    /** Answers a candidate: returns whether the term is promised to it. The caller holds the store's write lock. */
    public boolean grant(long term) {
        boolean isGranted = term > promised();
        promise(term);
        granted = isGranted ? term : granted;
        return isGranted;
    }

    /** The caller holds the store's write lock. */
    public void elect(Elected winner) {
        unclaimed = winner;
    }

    /** A leader has told this node of its term. The caller holds the store's write lock. */
    public void claimed(long term) {
        if (unclaimed instanceof Elected winner && winner.term <= term) {
            unclaimed = null;
        }
    }

    /** The last winner that this node has voted for, until its claim has come. */
    public @Nullable Elected unclaimed() {
        return unclaimed;
    }

    public long established() {
        return established;
    }

    public long granted() {
        return granted;
    }

    public void serve(long term) {
        terms.serving.set(partition(), term);
    }

    /** Returns whether this node has served in that term until now. */
    boolean resign(long term) {
        return term != 0 && terms.serving.compareAndSet(partition(), term, 0);
    }

    /** The term that a slot lock of this node is worth, asked after it was taken; 0 when it is worth nothing. */
    public long term() {
        return terms.serving.get(partition());
    }

    /** Whether this node knows that a term has a successor. */
    public boolean isOver(long term) {
        return promised() > term;
    }

    /**
     * The terms that every write looks at, for the shards of one keyspace, by partition. They stand side by side
     * because an object for each shard costs a cache miss for each write. Safe for concurrent use.
     */
    static final class Terms {
        /** Entries of lower terms are refused. Written under the store's write lock. */
        final AtomicLongArray promised = new AtomicLongArray(HashSlot.COUNT);
        /** The term in which this node grants locks; 0 when it grants none. */
        final AtomicLongArray serving = new AtomicLongArray(HashSlot.COUNT);
    }
}
