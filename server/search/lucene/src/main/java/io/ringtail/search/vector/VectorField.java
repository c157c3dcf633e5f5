package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.OptionalDouble;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.ReaderUtil;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * A vector field of a Lucene index: what a document holds for it, and the searches on it. The nearest vector of a
 * document counts. All vectors must come from the decoding in {@link VectorOptions}. Every method computes the same
 * distance for the same two vectors, on every machine.
 *
 * <p>Immutable.
 *
 * @param name of the field in Lucene
 */
public record VectorField(String name, VectorOptions options) {
    /** The default EF_RUNTIME of 10 would miss many neighbors. This width finds 99 % of them in Fashion-MNIST. */
    private static final int BEAM_WIDTH_MIN = 32;

    /** What to add to a document that has this vector. */
    public IndexableField indexable(float[] vector) {
        return new KnnFloatVectorField(name, vector, DistanceScorers.similarityOf(options.metric()));
    }

    /** The same for any number of vectors. */
    public List<IndexableField> indexable(List<float[]> vectors) {
        if (vectors.size() < 2) {
            return vectors.stream().map(this::indexable).toList();
        }
        ByteBuffer further = ByteBuffer.allocate((vectors.size() - 1) * options.dimensions() * Float.BYTES);
        vectors.stream()
                .skip(1)
                .forEachOrdered(further.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer()::put);
        return List.of(
                indexable(vectors.getFirst()),
                new BinaryDocValuesField(SegmentSearch.furtherColumnOf(name), new BytesRef(further.array())));
    }

    /**
     * Finds the k nearest documents that match a filter, the nearest first. Ties go by the number of the document.
     * There are fewer than k only if fewer documents match and have a vector. The result stays counted in the
     * allowance.
     */
    public List<Neighbor> nearest(
            IndexSearcher searcher, float[] query, int k, int efRuntime, @Nullable Query filter, Allowance allowance)
            throws IOException {
        int count = Math.min(k, searcher.getIndexReader().numDocs());
        if (count == 0) {
            return List.of();
        }
        Weight matches = filter == null
                ? null
                : searcher.createWeight(searcher.rewrite(filter), ScoreMode.COMPLETE_NO_SCORES, 1);
        int beamWidth = Math.max(BEAM_WIDTH_MIN, Math.max(count, efRuntime));
        NearestSearch nearest = new NearestSearch(count, beamWidth, matches, allowance);
        for (LeafReaderContext segment : searcher.getLeafContexts()) {
            SegmentSearch search = SegmentSearch.open(segment.reader(), name, options.metric(), query, allowance);
            if (search != null) {
                nearest.gather(
                        segment, search, DocValues.getBinary(segment.reader(), SegmentSearch.furtherColumnOf(name)));
            }
        }
        return nearest.finish();
    }

    /**
     * A query for the documents up to a distance, inclusive. It adds nothing to scores, and serves only one request.
     */
    public Query within(float[] query, double radius, double epsilon, Allowance allowance) {
        return new VectorRangeQuery(name, options.metric(), query, radius, epsilon, allowance);
    }

    /** The distance of a document of the reader. It is empty if the document has no vector. */
    public OptionalDouble distance(float[] query, IndexReader reader, int doc) throws IOException {
        LeafReaderContext segment = reader.leaves().get(ReaderUtil.subIndex(doc, reader.leaves()));
        SegmentSearch search = SegmentSearch.open(segment.reader(), name, options.metric(), query, Allowance.UNLIMITED);
        if (search == null) {
            return OptionalDouble.empty();
        }
        KnnVectorValues.DocIndexIterator documents = search.documents();
        boolean hasVector = documents.advance(doc - segment.docBase) == doc - segment.docBase;
        return hasVector ? OptionalDouble.of(search.distance(documents)) : OptionalDouble.empty();
    }

    /** How many vectors are in no graph, deleted ones too. A search without a filter compares them one by one. */
    public long countOutsideGraphs(IndexReader reader) throws IOException {
        long count = 0;
        for (LeafReaderContext segment : reader.leaves()) {
            FloatVectorValues vectors = segment.reader().getFloatVectorValues(name);
            if (vectors != null) {
                count += vectors.size()
                        - SegmentSearch.graphOf(segment.reader(), name).size();
            }
        }
        return count;
    }
}
