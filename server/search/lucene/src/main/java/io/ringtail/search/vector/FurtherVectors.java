package io.ringtail.search.vector;

import io.ringtail.search.error.Allowance;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * Compares a query with the vectors that the documents of one segment have behind their first. Lucene gives a document
 * one vector in a field, so the others lie in a column, and in no graph. Confined to the thread of the request.
 */
final class FurtherVectors {
    private final BinaryDocValues column;
    private final DistanceKernel kernel;
    private final float[] query;
    private final float[] vector;
    private final Allowance allowance;

    private FurtherVectors(BinaryDocValues column, DistanceMetric metric, float[] query, Allowance allowance) {
        this.column = column;
        this.query = query;
        this.allowance = allowance;
        kernel = new DistanceKernel(metric, query.length);
        vector = new float[query.length];
    }

    /** Null if no document of the segment has several vectors. */
    static @Nullable FurtherVectors open(
            LeafReader segment, String field, DistanceMetric metric, float[] query, Allowance allowance)
            throws IOException {
        BinaryDocValues column = segment.getBinaryDocValues(field + "+");
        return column == null ? null : new FurtherVectors(column, metric, query, allowance);
    }

    static IndexableField indexable(String field, List<float[]> vectors) {
        ByteBuffer bytes = ByteBuffer.allocate(vectors.size() * vectors.getFirst().length * Float.BYTES);
        vectors.forEach(bytes.order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer()::put);
        return new BinaryDocValuesField(field + "+", new BytesRef(bytes.array()));
    }

    /** Of a document's nearest further vector, or infinity. Documents must come in increasing order. */
    float distance(int doc) throws IOException {
        float nearest = Float.POSITIVE_INFINITY;
        if (column.advanceExact(doc)) {
            allowance.checkTime();
            BytesRef bytes = column.binaryValue();
            var elements = ByteBuffer.wrap(bytes.bytes, bytes.offset, bytes.length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .asFloatBuffer();
            while (elements.hasRemaining()) {
                elements.get(vector);
                nearest = Math.min(nearest, kernel.distance(query, vector));
            }
        }
        return nearest;
    }

    /** The documents of a segment that have several vectors, deleted ones too. */
    static DocIdSetIterator documents(LeafReader segment, String field) throws IOException {
        return DocValues.getBinary(segment, field + "+");
    }
}
