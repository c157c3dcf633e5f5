package io.ringtail.search.vector;

import io.ringtail.search.error.SearchException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * What {@code FT.CREATE} says about a vector field, and the decoding of the field's values. A decoded vector has finite
 * elements, and for {@code COSINE} the length 1 or 0. The rest of this package takes only decoded vectors.
 *
 * <p>Immutable. Loads no class of Lucene. The constructor throws a {@link SearchException} for a number out of bounds.
 *
 * @param m how many neighbors a vector may have on the upper levels of a graph; on the lowest it may have twice as many
 * @param efConstruction the beam width of the search that finds a new vector's neighbors
 * @param efRuntime the beam width of a query that names none
 * @param epsilon how far a range query that names no such value looks beyond its radius, as a share of the radius
 */
public record VectorOptions(
        Algorithm algorithm,
        ElementType type,
        int dimensions,
        DistanceMetric metric,
        int m,
        int efConstruction,
        int efRuntime,
        double epsilon) {
    public static final int DEFAULT_M = 16;
    public static final int DEFAULT_EF_CONSTRUCTION = 200;
    public static final int DEFAULT_EF_RUNTIME = 10;
    public static final double DEFAULT_EPSILON = 0.01;

    static final int DIMENSIONS_MAX = 32_768;
    private static final int M_MAX = 512;
    private static final int EF_CONSTRUCTION_MAX = 4096;

    /** How near vectors are found. */
    public enum Algorithm {
        /** A query is compared with every vector. The options of graphs have no effect. */
        FLAT,
        /** Large segments have a graph, and a search of a graph may miss a neighbor. */
        HNSW
    }

    public VectorOptions {
        checkBounds("DIM", dimensions, DIMENSIONS_MAX);
        checkBounds("M", m, M_MAX);
        checkBounds("EF_CONSTRUCTION", efConstruction, EF_CONSTRUCTION_MAX);
        checkBounds("EF_RUNTIME", efRuntime, Integer.MAX_VALUE);
        if (!(epsilon > 0 && Double.isFinite(epsilon))) {
            throw new SearchException("Bad arguments for vector field: EPSILON must be a positive number");
        }
    }

    private static void checkBounds(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new SearchException(
                    "Bad arguments for vector field: " + option + " must be from 1 to " + max + ", not " + value);
        }
    }

    /** Decodes little-endian elements. Returns null if the size is wrong or an element is not a finite float. */
    public float @Nullable [] fromBlob(byte[] blob) {
        if (blob.length != blobBytes()) {
            return null;
        }
        ByteBuffer elements = ByteBuffer.wrap(blob).order(ByteOrder.LITTLE_ENDIAN);
        return decode(_ -> type.read(elements));
    }

    /** Decodes an array of JSON. Returns null if the count is wrong or the type cannot hold a number. */
    public float @Nullable [] fromNumbers(double[] numbers) {
        return numbers.length == dimensions ? decode(i -> type.round(numbers[i])) : null;
    }

    /** Decodes the vector of a query, or throws a {@link SearchException} that says what is wrong with it. */
    public float[] fromQuery(byte[] blob) {
        if (blob.length != blobBytes()) {
            throw new SearchException("Error parsing vector similarity query: query vector blob size (" + blob.length
                    + ") does not match index's expected size (" + blobBytes() + ").");
        }
        float[] vector = fromBlob(blob);
        if (vector == null) {
            throw new SearchException(
                    "Error parsing vector similarity query: an element of the query vector is not a finite 32-bit"
                            + " float");
        }
        return vector;
    }

    private int blobBytes() {
        return dimensions * type.bytes();
    }

    private float @Nullable [] decode(IntToDoubleFunction elementAt) {
        float[] vector = new float[dimensions];
        // The squares of finite floats cannot overflow a double, so one test covers all elements.
        double squaredLength = 0;
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) elementAt.applyAsDouble(i);
            squaredLength += (double) vector[i] * vector[i];
        }
        if (!Double.isFinite(squaredLength)) {
            return null;
        }
        if (metric == DistanceMetric.COSINE && squaredLength > 0) {
            double scale = 1 / Math.sqrt(squaredLength);
            for (int i = 0; i < vector.length; i++) {
                vector[i] = (float) (vector[i] * scale);
            }
        }
        return vector;
    }
}
