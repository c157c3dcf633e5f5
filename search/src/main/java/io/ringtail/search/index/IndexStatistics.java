package io.ringtail.search.index;

/** @param failures keys that a value of the wrong type has kept out */
public record IndexStatistics(long documents, long failures, long diskBytes, int segments) {}
