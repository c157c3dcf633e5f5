/**
 * Benchmarks of all types: by their size, and on their way from and to Redis. Start at {@link
 * io.ringtail.bench.types.TypeSizesCommand}.
 */
@NullMarked
package io.ringtail.bench.types;

import org.jspecify.annotations.NullMarked;
