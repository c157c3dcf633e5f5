/**
 * Benchmarks of scripts and of published messages. Start at {@link io.ringtail.bench.scripts.ScriptsCommand}.
 */
@NullMarked
package io.ringtail.bench.scripts;

import org.jspecify.annotations.NullMarked;
