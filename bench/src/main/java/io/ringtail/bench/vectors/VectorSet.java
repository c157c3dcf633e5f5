package io.ringtail.bench.vectors;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The vectors that a benchmark loads, and those that it asks with. Immutable; nobody changes the arrays.
 *
 * @param documents makes a vector from its number, so that the driver need not hold all
 */
record VectorSet(int count, IntFunction<float[]> documents, List<float[]> queries) {
    static final int QUERIES = 10_000;

    int dimensions() {
        return queries.getFirst().length;
    }

    float[] document(int id) {
        return documents.apply(id);
    }

    /** The elements in little-endian order. */
    static byte[] bytes(float[] vector) {
        ByteBuffer bytes = ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(vector);
        return bytes.array();
    }
}
