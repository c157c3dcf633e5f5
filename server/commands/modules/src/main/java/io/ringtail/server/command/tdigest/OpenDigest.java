package io.ringtail.server.command.tdigest;

import io.ringtail.cluster.collection.CollectionView;
import io.ringtail.cluster.view.DataView;
import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.EntryBytes;
import io.ringtail.engine.tree.MergeRule;
import io.ringtail.server.collection.ModuleTree;
import io.ringtail.server.collection.WriterShares;
import java.util.Arrays;

/**
 * A t-digest in its tree. An addition goes to the last <i>chunk</i> of a buffer. A full buffer is compressed into the
 * merged centroids, so that cost is spread over hundreds of additions. Readers compress in memory and write nothing.
 *
 * <pre>
 *   summary                       HLC at which the compression was set · compression · number of compressions
 *   writer (4) · 0 (4)            the merged centroids: { mean (8) · weight (8) } …
 *   writer (4) · chunk (4)        up to 16 centroids of the buffer; chunks count from 1
 * </pre>
 *
 * <p>As in {@link WriterShares}, each writer changes only its own entries, and the digest is all of them together. So
 * additions that are made at the same time all count. Reused for every command of a thread; confined to it.
 */
final class OpenDigest extends ModuleTree {
    static final int COMPRESSION_MAX = 10_000;

    /** So many centroids take about as long as one entry of a tree. */
    static final int CENTROIDS_OF_ENTRY = 8;

    private static final int SET_AT = 0;
    private static final int COMPRESSION = 1;
    private static final int COMPRESSIONS = 2;

    private static final int KEY_SIZE = 8;
    private static final int MERGED = 0;
    private static final int BEHIND_CHUNKS = -1;
    private static final int CHUNK_CENTROIDS = 16;

    /** Each read sorts the buffer. */
    private static final int BUFFER_CENTROIDS_MAX = 4096;

    /** No digest that commands have made comes near this. */
    private static final int RESTORED_CENTROIDS_MAX = 1 << 20;

    private static final MergeRule RULE = new MergeRule() {
        @Override
        public int summarySize() {
            return COMPRESSIONS + 1;
        }

        @Override
        public void mergeSummary(long[] summary, long[] other) {
            if (Arrays.compareUnsigned(other, summary) > 0) {
                System.arraycopy(other, 0, summary, 0, summary.length);
            }
        }
    };

    private final EntryBytes key = new EntryBytes();
    private final EntryBytes value = new EntryBytes();

    OpenDigest(DataView data, CollectionView elements) {
        super(data, elements, CollectionType.T_DIGEST, RULE);
    }

    int compression() {
        return (int) tree.summary(COMPRESSION);
    }

    void compression(int compression) {
        tree.summary(SET_AT, tree.hlc());
        tree.summary(COMPRESSION, compression);
    }

    long compressionCount() {
        return tree.summary(COMPRESSIONS);
    }

    private EntryBytes key(int writer, int chunk) {
        return key.clear().addInt(writer).addInt(chunk);
    }

    private int currentWriter() {
        return EntryBytes.intAt(tree.keyArray(), tree.keyOffset());
    }

    private int currentChunk() {
        return EntryBytes.intAt(tree.keyArray(), tree.keyOffset() + Integer.BYTES);
    }

    // ---- reading

    /** All centroids as they are stored. */
    Centroids centroids() {
        return read(0, tree.count(), new Centroids());
    }

    Centroids mergedCentroids() {
        Centroids merged = new Centroids();
        for (long rank = 0; rank < tree.count(); rank++) {
            tree.seek(rank);
            if (currentChunk() == MERGED) {
                read(rank, rank + 1, merged);
            }
        }
        return merged;
    }

    Distribution distribution() {
        Centroids all = centroids();
        maybeTakeLongToRead(all.count() / CENTROIDS_OF_ENTRY);
        return new Distribution(all.compress(compression()));
    }

    private Centroids read(long fromRank, long toRank, Centroids into) {
        for (long rank = fromRank; rank < toRank; rank++) {
            into.read(tree.seek(rank).valueArray(), tree.valueOffset(), tree.valueSize());
        }
        return into;
    }

    // ---- changing

    /** Uses {@code added} up. */
    void add(Centroids added) {
        int writer = writer();
        long end = tree.rank(key(writer, BEHIND_CHUNKS));
        boolean hasEntries = end > 0 && writerAt(end - 1) == writer;
        int chunk = hasEntries ? currentChunk() : MERGED;
        int inChunk = chunk == MERGED ? CHUNK_CENTROIDS : tree.valueSize() / Centroids.BYTES;
        if (!hasEntries) {
            maybeTakeOver(added);
        }
        long buffered = (chunk - 1L) * CHUNK_CENTROIDS + inChunk + added.count();
        if (buffered > Math.min(4 * compression() + 10, BUFFER_CENTROIDS_MAX)) {
            compress(added);
            return;
        }
        int from = Math.min(CHUNK_CENTROIDS - inChunk, added.count());
        if (from > 0) {
            added.write(0, from, value.clear().add(tree.valueArray(), tree.valueOffset(), tree.valueSize()));
            tree.replace(value.array(), 0, value.size());
        }
        for (; from < added.count(); from += CHUNK_CENTROIDS) {
            added.write(from, Math.min(from + CHUNK_CENTROIDS, added.count()), value.clear());
            tree.add(key(writer, ++chunk), value.array(), 0, value.size());
        }
    }

    private int writerAt(long rank) {
        tree.seek(rank);
        return currentWriter();
    }

    /** Keeps the number of writers bounded: a new one takes the centroids of the one that has written longest ago. */
    private void maybeTakeOver(Centroids into) {
        int writerCount = 0;
        int oldest = 0;
        long oldestHlc = Long.MAX_VALUE;
        for (long end = tree.count(); end > 0; writerCount++) {
            int writer = writerAt(end - 1);
            if (tree.entryHlc() < oldestHlc) {
                oldest = writer;
                oldestHlc = tree.entryHlc();
            }
            end = tree.rank(key(writer, MERGED));
        }
        if (writerCount >= WriterShares.COUNT_MAX) {
            take(oldest, into);
        }
    }

    /** Moves the centroids of a writer out of the tree. */
    private void take(int writer, Centroids into) {
        long from = tree.rank(key(writer, MERGED));
        long to = tree.rank(key(writer, BEHIND_CHUNKS));
        read(from, to, into);
        tree.removeRanks(from, to);
    }

    /** Compresses this writer's buffer and further centroids into its merged centroids. Uses {@code more} up. */
    void compress(Centroids more) {
        take(writer(), more);
        maybeTakeLong(more.count() / CENTROIDS_OF_ENTRY);
        if (more.count() > 0) {
            more.compress(compression());
            more.write(0, more.count(), value.clear());
            tree.add(key(writer(), MERGED), value.array(), 0, value.size());
            tree.summary(COMPRESSIONS, compressionCount() + 1);
        }
    }

    void reset() {
        tree.removeRanks(0, tree.count());
        tree.summary(COMPRESSIONS, 0);
        compression(compression());
    }

    @Override
    protected boolean isWellFormed() {
        boolean isSound = tree.summary(COMPRESSION) > 0 && tree.summary(COMPRESSION) <= COMPRESSION_MAX;
        long centroids = 0;
        for (long rank = 0; isSound && rank < tree.count(); rank++) {
            int size = tree.seek(rank).valueSize();
            centroids += size / Centroids.BYTES;
            isSound = tree.keySize() == KEY_SIZE
                    && currentChunk() >= MERGED
                    && (currentChunk() == MERGED || size <= CHUNK_CENTROIDS * Centroids.BYTES)
                    && size > 0
                    && size % Centroids.BYTES == 0
                    && centroids <= RESTORED_CENTROIDS_MAX;
        }
        return isSound && centroids().areWellFormed();
    }
}
