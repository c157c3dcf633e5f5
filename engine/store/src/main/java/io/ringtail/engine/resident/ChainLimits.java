package io.ringtail.engine.resident;

import io.ringtail.engine.record.Chain;
import io.ringtail.engine.tree.ResidentTree;

/**
 * How long chains get, and how much is done with one at a time. Immutable.
 *
 * @param heightMin of a tree that gets a chain. A lower tree passes its changes down to its few leaves, which costs
 *     less than a record for each group and its replay at each reader
 * @param shortBytes of a chain that an event loop reads delta by delta
 * @param dueBytesMin below which a chain is not worth a checkpoint
 * @param dueBytesMax at which a checkpoint is due, however many leaves have changed. A new leader replays about so much
 * @param changedBytesMax of the changed leaves of one tree, which cannot leave the memory before a checkpoint
 * @param commandBytesMax of the entries of one command. A larger change writes pages
 * @param stepBytes of the pages in one step of a checkpoint
 * @param replayedCount of the entries that one attempt of a command replays
 */
public record ChainLimits(
        int heightMin,
        int shortBytes,
        int dueBytesMin,
        int dueBytesMax,
        long changedBytesMax,
        int commandBytesMax,
        int stepBytes,
        int replayedCount) {
    /** For tests: a few commands make a long chain, and a checkpoint has several steps. */
    static final ChainLimits TINY = new ChainLimits(1, 600, 400, 4 << 10, 16 << 10, 400, 128, 8);

    /** A tree that is not in use gets a checkpoint if the next command would have to read so many leaves. */
    private static final int REPLAYED_LEAVES_MAX = 8;

    /** At this multiple of {@link #dueBytesMax} checkpoints have failed, or have not kept up. */
    private static final int OVERDUE_TIMES = 4;

    /** A tombstone takes a replica as long as so many bytes of a page. */
    private static final int TOMBSTONE_BYTES = 256;

    /** A read at the leader costs the cluster as much as so many bytes of a checkpoint. */
    private static final int READ_BYTES = 1024;

    /** Fewer reads in a row do not show that the writes have ended. */
    private static final int READS_MIN = 64;

    static ChainLimits usual(long budgetBytes) {
        int dueBytesMax = (int) Math.min(32 << 20, budgetBytes / 4);
        return new ChainLimits(2, 64 << 10, 16 << 10, dueBytesMax, budgetBytes / 2, 512 << 10, 128 << 10, 16_384);
    }

    /** How many pages one step of a checkpoint frees. */
    public int freedCount() {
        return Math.max(2, stepBytes / TOMBSTONE_BYTES);
    }

    public boolean isLong(Chain chain) {
        return chain.bytes() > shortBytes;
    }

    /** Whether the chain takes no further delta. The next change writes pages of it. */
    public boolean isOverdue(Chain chain) {
        return chain.bytes() > OVERDUE_TIMES * dueBytesMax;
    }

    /** Whether the chain is halfway to being overdue, so that the steps of its checkpoint have to hurry. */
    boolean isLate(int chainBytes) {
        return chainBytes > OVERDUE_TIMES / 2 * dueBytesMax;
    }

    /** With twice the bytes of the changed leaves, a checkpoint adds half to what the deltas have cost. */
    boolean isDue(int chainBytes, ResidentTree tree) {
        long changedBytes = tree.changedBytes();
        return chainBytes >= Math.clamp(2 * changedBytes, dueBytesMin, dueBytesMax) || changedBytes >= changedBytesMax;
    }

    /**
     * Other replicas send the reads of a long chain to the leader, and those keep the tree from being idle. So a
     * checkpoint is also due when such reads have cost about as much as it would.
     */
    boolean isDueForReaders(int chainBytes, ResidentTree tree, int readCount) {
        return chainBytes > shortBytes && readCount >= READS_MIN + tree.changedBytes() / READ_BYTES;
    }

    /** {@link #isDue} for a tree that is idle or is being evicted. */
    boolean isDueAtRest(int chainBytes, ResidentTree tree) {
        return chainBytes >= dueBytesMin || (chainBytes > 0 && tree.changedLeafCount() >= REPLAYED_LEAVES_MAX);
    }
}
