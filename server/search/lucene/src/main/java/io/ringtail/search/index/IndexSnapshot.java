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
import org.jspecify.annotations.Nullable;

/**
 * The documents of an index as they were shown at one time. Its files stay open while the index or a search holds a
 * reference. Safe for concurrent use.
 */
public final class IndexSnapshot {
    private final IndexReader reader;
    private final SlotDocuments.Caches caches;
    private final IndexingFailures failures;
    private final long diskBytes;
    private final int segmentCount;
    private final long vectorsOutsideGraphs;
    private volatile boolean isVerified;

    /** Takes over the caller's reference to the reader. */
    IndexSnapshot(
            IndexReader reader, SlotDocuments.Caches caches, IndexingFailures failures, List<VectorField> vectorFields)
            throws IOException {
        this.reader = reader;
        this.caches = caches;
        this.failures = failures;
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

    /** @param slots null for all */
    public SlotDocuments in(@Nullable BitSet slots) throws IOException {
        return new SlotDocuments(reader, slots, caches);
    }

    public IndexingFailures failures() {
        return failures;
    }

    IndexReader reader() {
        return reader;
    }

    public IndexStatistics statistics() {
        return new IndexStatistics(
                reader.numDocs(), failures.countIn(null), diskBytes, segmentCount, vectorsOutsideGraphs);
    }

    /** Throws a CorruptIndexException if damaged files explain a failure. The files are read at most once. */
    void blameFiles(Throwable failure) throws IOException {
        if (!isVerified && IndexDamage.isSuspicious(failure)) {
            IndexDamage.verify(reader);
            isVerified = true;
        }
    }
}
