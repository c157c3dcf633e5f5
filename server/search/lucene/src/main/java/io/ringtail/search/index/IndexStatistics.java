package io.ringtail.search.index;

/**
 * The size of one index at one node. Immutable.
 *
 * @param failures how often a value of the wrong type has kept a key out
 * @param vectorsOutsideGraphs vectors of HNSW fields that no merge has put into a graph yet
 */
public record IndexStatistics(long documents, long failures, long diskBytes, int segments, long vectorsOutsideGraphs) {}
