package io.ringtail.search.vector;

import java.io.IOException;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsWriter;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.jspecify.annotations.Nullable;

/**
 * Lucene's files for vectors and HNSW graphs, with three differences: vectors may have more dimensions, distances come
 * from {@link DistanceScorers}, and only a large merge builds a graph. A flush just copies its vectors, so a write
 * becomes searchable at once.
 *
 * <p>Immutable. It is public because Lucene finds the reader of a segment as a service.
 */
public final class VectorFormat extends KnnVectorsFormat {
    /** A smaller segment has no graph. Comparing all its vectors is about as fast, and exact. */
    static final int GRAPH_DOCS_MIN = 2048;

    /** With a smaller M the levels of a graph would not shrink, and Lucene's merge would add levels forever. */
    private static final int M_MIN = 2;

    // Lucene's writer builds a graph if a search for so many neighbors would not visit all vectors anyway.
    private static final int ALWAYS_BUILD = 0;
    private static final int NEVER_BUILD = Integer.MAX_VALUE;

    private final FlatVectorsFormat flat = new Lucene99FlatVectorsFormat(new DistanceScorers());
    private final @Nullable VectorOptions options;

    /** Makes the instance with which Lucene reads segments. */
    public VectorFormat() {
        this(null);
    }

    VectorFormat(@Nullable VectorOptions options) {
        super("RingtailVectors");
        this.options = options;
    }

    /** Whether the HNSW fields of a segment have graphs, or get them while the segment is written. */
    static boolean hasGraphs(SegmentInfo segment) {
        return IndexWriter.SOURCE_MERGE.equals(segment.getDiagnostics().get(IndexWriter.SOURCE))
                && segment.maxDoc() >= GRAPH_DOCS_MIN;
    }

    @Override
    public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
        if (options == null) {
            throw new IllegalStateException("This instance only reads segments");
        }
        boolean builds = options.algorithm() == VectorOptions.Algorithm.HNSW && hasGraphs(state.segmentInfo);
        int m = Math.max(M_MIN, options.m());
        return new Lucene99HnswVectorsWriter(
                state,
                m,
                Math.max(m, options.efConstruction()),
                flat,
                flat.fieldsWriter(state),
                /* numMergeWorkers= */ 1,
                /* mergeExec= */ null,
                builds ? ALWAYS_BUILD : NEVER_BUILD);
    }

    @Override
    public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
        return new Lucene99HnswVectorsReader(state, flat.fieldsReader(state));
    }

    @Override
    public int getMaxDimensions(String field) {
        return VectorOptions.DIMENSIONS_MAX;
    }
}
