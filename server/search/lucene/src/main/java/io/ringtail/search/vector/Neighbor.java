package io.ringtail.search.vector;

/**
 * A document that a search for near vectors has found. Immutable.
 *
 * @param doc Lucene's number of the document in the whole reader
 */
public record Neighbor(int doc, double distance) {}
