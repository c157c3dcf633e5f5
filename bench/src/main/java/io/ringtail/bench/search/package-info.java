/**
 * Benchmarks of search by tags: its rate, its delay after a write, its cost to other clients, and its return after a
 * kill. It starts servers with {@code bench.load}. Start at {@link io.ringtail.bench.search.SearchBenchCommand}.
 */
@NullMarked
package io.ringtail.bench.search;

import org.jspecify.annotations.NullMarked;
