/**
 * Benchmarks of the search for nearest neighbors, beside pgvector and hnswlib. It may use {@code bench.search} and
 * {@code bench.load}. Start at {@link io.ringtail.bench.vectors.VectorBenchCommand}.
 */
@NullMarked
package io.ringtail.bench.vectors;

import org.jspecify.annotations.NullMarked;
