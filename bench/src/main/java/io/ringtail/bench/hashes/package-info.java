/**
 * What the size of a hash costs, in time and on disk, beside Redis.
 *
 * <p>May import {@code load} for the servers. Start reading at {@link io.ringtail.bench.hashes.HashSizesCommand}.
 */
@NullMarked
package io.ringtail.bench.hashes;

import org.jspecify.annotations.NullMarked;
