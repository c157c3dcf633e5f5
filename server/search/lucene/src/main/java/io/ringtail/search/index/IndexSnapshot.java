package io.ringtail.search.index;

import io.ringtail.search.vector.VectorField;
import io.ringtail.search.vector.VectorOptions;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.apache.lucene.index.FilterLeafReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The documents of an index as they were shown at one time. Its files stay open while the index or a search holds a
 * reference. Safe for concurrent use.
 */
public final class IndexSnapshot {
    private final IndexReader reader;
    private final IndexSearcher searcher;
    private final SlotDocuments slots;
    private final LiveCounts.KnownSizes sizes;
    private final long diskBytes;
    private final int segmentCount;
    private final long vectorsOutsideGraphs;
    private volatile boolean isVerified;

    /** Takes over the caller's reference to the reader. */
    IndexSnapshot(IndexReader reader, SlotDocuments slots, LiveCounts.KnownSizes sizes, List<VectorField> vectorFields)
            throws IOException {
        this.reader = reader;
        this.slots = slots;
        this.sizes = sizes;
        searcher = new IndexSearcher(reader);
        // Lucene's cache is static, so the nodes in one process would share it, and no budget would count it.
        searcher.setQueryCache(null);
        long bytes = 0;
        int segments = 0;
        for (LeafReaderContext segment : reader.leaves()) {
            long ofSegment = bytesOf(segment);
            bytes += ofSegment;
            segments += ofSegment > 0 ? 1 : 0;
        }
        segmentCount = segments;
        diskBytes = bytes;
        long vectors = 0;
        for (VectorField field : vectorFields) {
            boolean hasGraphs = field.options().algorithm() == VectorOptions.Algorithm.HNSW;
            vectors += hasGraphs ? field.countOutsideGraphs(reader) : 0;
        }
        vectorsOutsideGraphs = vectors;
    }

    /** 0 for the {@link RecentDocuments}. */
    static long bytesOf(LeafReaderContext segment) throws IOException {
        return FilterLeafReader.unwrap(segment.reader()) instanceof SegmentReader files
                ? files.getSegmentInfo().sizeInBytes()
                : 0;
    }

    public IndexSearcher searcher() {
        return searcher;
    }

    /** A query for the documents of some hash slots, or null if those are all documents. */
    public @Nullable Query inSlots(@Nullable BitSet wanted) throws IOException {
        return wanted == null ? null : slots.query(reader, wanted);
    }

    /** Which documents of the whole reader are live and lie in some hash slots. */
    public Bits liveInSlots(@Nullable BitSet wanted) throws IOException {
        FixedBitSet counted = new FixedBitSet(reader.maxDoc());
        for (LeafReaderContext segment : reader.leaves()) {
            Bits live = segment.reader().getLiveDocs();
            Bits inSlots = wanted == null ? null : slots.documents(segment.reader(), wanted);
            for (int doc = 0; doc < segment.reader().maxDoc(); doc++) {
                if ((live == null || live.get(doc)) && (inSlots == null || inSlots.get(doc))) {
                    counted.set(segment.docBase + doc);
                }
            }
        }
        return counted;
    }

    /** @param wanted hash slots, or null for all */
    public LiveCounts liveCounts(@Nullable BitSet wanted) throws IOException {
        return new LiveCounts(reader, slots, wanted, sizes);
    }

    IndexReader reader() {
        return reader;
    }

    IndexStatistics statistics(long failures) {
        return new IndexStatistics(reader.numDocs(), failures, diskBytes, segmentCount, vectorsOutsideGraphs);
    }

    /** Throws a CorruptIndexException if damaged files explain a failure. The files are read at most once. */
    void blameFiles(Throwable failure) throws IOException {
        if (!isVerified && IndexDamage.isSuspicious(failure)) {
            IndexDamage.verify(reader);
            isVerified = true;
        }
    }
}
