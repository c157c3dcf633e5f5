/** Benchmarks of all types: beside Redis, and by their size. Start at {@link io.ringtail.bench.types.TypesCommand}. */
@NullMarked
package io.ringtail.bench.types;

import org.jspecify.annotations.NullMarked;
