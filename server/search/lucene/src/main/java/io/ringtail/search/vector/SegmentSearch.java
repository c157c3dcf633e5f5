package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.FilterLeafReader;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.search.knn.KnnSearchStrategy;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.apache.lucene.util.hnsw.OrdinalTranslatedKnnCollector;
import org.jspecify.annotations.Nullable;

/**
 * Compares one query vector with the vectors of one field in one segment: one by one, or along the segment's graph. It
 * checks the request's time as it goes. Documents have the numbers of the segment, and scores are negated distances.
 *
 * <p>Lucene gives a document one vector in a field. Its further vectors lie in a column, and in no graph.
 *
 * <p>Confined to the thread of the request.
 */
final class SegmentSearch {
    /** A search of a graph compares about so many vectors for each place in its beam, if it accepts all of them. */
    private static final int VISITS_PER_BEAM_PLACE = 10;

    /** The heap for a place in the beam: the result, and the candidates that wait for a visit. */
    private static final int BEAM_PLACE_BYTES = 128;

    /** So many elements are one unit of work. Then the clock is read after about 0.1 ms of arithmetic. */
    private static final int ELEMENTS_PER_UNIT = 4;

    /** Follows the links of rejected vectors too. Lucene's shortcut for filters (ACORN) trades recall for speed. */
    private static final KnnSearchStrategy FOLLOW_ALL_LINKS = new KnnSearchStrategy.Hnsw(0);

    private final FloatVectorValues vectors;
    private final HnswGraph graph;
    private final @Nullable BinaryDocValues further;
    private final DistanceScorer scorer;
    private final Allowance allowance;

    private SegmentSearch(
            LeafReader segment, String field, FloatVectorValues vectors, DistanceScorer scorer, Allowance allowance)
            throws IOException {
        this.vectors = vectors;
        graph = graphOf(segment, field);
        further = segment.getBinaryDocValues(furtherColumnOf(field));
        this.scorer = scorer;
        this.allowance = allowance;
    }

    /** Returns null if the segment has no vector in the field. */
    static @Nullable SegmentSearch open(
            LeafReader segment, String field, DistanceMetric metric, float[] query, Allowance allowance)
            throws IOException {
        allowance.checkTime();
        FloatVectorValues vectors = segment.getFloatVectorValues(field);
        if (vectors == null || vectors.size() == 0) {
            return null;
        }
        return new SegmentSearch(segment, field, vectors, new DistanceScorer(vectors, metric, query), allowance);
    }

    /** The graph of a field that has vectors in the segment. It is empty if none was built. */
    static HnswGraph graphOf(LeafReader segment, String field) throws IOException {
        if (FilterLeafReader.unwrap(segment) instanceof CodecReader files
                && files.getVectorReader() instanceof PerFieldKnnVectorsFormat.FieldsReader fields
                && fields.getFieldReader(field) instanceof HnswGraphProvider graphs) {
            return graphs.getGraph(field);
        }
        return HnswGraph.EMPTY;
    }

    /** The documents that have a vector, deleted ones too. Only one such iterator may be used. */
    KnnVectorValues.DocIndexIterator documents() {
        return vectors.iterator();
    }

    static String furtherColumnOf(String field) {
        return field + "+";
    }

    boolean hasFurther() {
        return further != null;
    }

    /** Of the nearest vector of the document at which {@link #documents} stands. */
    float distance(KnnVectorValues.DocIndexIterator document) throws IOException {
        countComparisons(1);
        float nearest = scorer.distance(vectors.vectorValue(document.index()));
        if (further != null && further.advanceExact(document.docID())) {
            BytesRef bytes = further.binaryValue();
            FloatBuffer elements = ByteBuffer.wrap(bytes.bytes, bytes.offset, bytes.length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .asFloatBuffer();
            float[] vector = new float[vectors.dimension()];
            while (elements.hasRemaining()) {
                countComparisons(1);
                elements.get(vector);
                nearest = Math.min(nearest, scorer.distance(vector));
            }
        }
        return nearest;
    }

    /** Whether the graph is likely to need fewer comparisons than there are accepted documents. */
    boolean prefersGraph(int beamWidth, long acceptedCount) {
        // The fewer vectors are accepted, the farther the search must go to fill its beam.
        double expectedVisits = (double) VISITS_PER_BEAM_PLACE * beamWidth * vectors.size() / acceptedCount;
        return graph.size() > 0 && expectedVisits < acceptedCount;
    }

    /**
     * Finds {@code beamWidth} near documents along the graph, the nearest first. Returns null if the caller must
     * compare all accepted vectors instead. That happens if they lie so far from the query that the search has made
     * {@code visitsMax} comparisons, or if the graph does not lead to enough of them, as among many equal vectors.
     *
     * @param accepted null accepts all documents
     */
    ScoreDoc @Nullable [] searchGraph(int beamWidth, @Nullable Bits accepted, int visitsMax) throws IOException {
        long bytes = (long) beamWidth * BEAM_PLACE_BYTES + vectors.size() / Byte.SIZE;
        allowance.take(bytes);
        try {
            KnnCollector beam =
                    new KnnCollector.Decorator(new TopKnnCollector(beamWidth, visitsMax, FOLLOW_ALL_LINKS)) {
                        @Override
                        public void incVisitedCount(int count) {
                            super.incVisitedCount(count);
                            countComparisons(count);
                        }
                    };
            HnswGraphSearcher.search(
                    scorer,
                    new OrdinalTranslatedKnnCollector(beam, vectors::ordToDoc),
                    graph,
                    vectors.getAcceptOrds(accepted));
            ScoreDoc[] found = beam.topDocs().scoreDocs;
            return beam.earlyTerminated() || found.length < beamWidth ? null : found;
        } finally {
            allowance.take(-bytes);
        }
    }

    private void countComparisons(int count) {
        allowance.spend((long) count * Math.ceilDiv(vectors.dimension(), ELEMENTS_PER_UNIT));
    }
}
