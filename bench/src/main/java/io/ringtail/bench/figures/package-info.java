/**
 * Runs the commands that {@code docs/benchmarks.md} shows, and writes their results into that page. It knows the
 * benchmarks only by what they print. Start at {@link io.ringtail.bench.figures.FiguresCommand}.
 */
@NullMarked
package io.ringtail.bench.figures;

import org.jspecify.annotations.NullMarked;
