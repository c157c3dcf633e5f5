package io.ringtail.bench.vectors;

/** The parameters with which each contender builds its HNSW graph. Immutable. */
record GraphShape(int m, int efConstruction) {}
