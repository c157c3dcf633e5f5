/**
 * Vector fields: their values, the search for near vectors, and the segments and HNSW graphs that hold them. It uses
 * Lucene and the package {@code error}. Read {@link VectorField} first, and then {@link SegmentLayout}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.vector;

import org.jspecify.annotations.NullMarked;
