package io.ringtail.search.vector;

/** How the distance between two vectors is measured. A smaller distance is always nearer. */
public enum DistanceMetric {
    /** The square of the Euclidean distance. */
    L2,
    /** 1 minus the inner product. The vectors may have any length, so the distance may be negative. */
    IP,
    /** 1 minus the cosine, from 0 to 2. The zero vector has the distance 1 from every vector. */
    COSINE
}
