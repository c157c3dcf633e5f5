/**
 * The way of writes without a leader: record by record to all replicas, and in steps where a tree has new pages.
 *
 * <p>Uses {@code cluster.fetch} and {@code cluster.quorum}, and does not know {@code cluster.strict}. Start reading at
 * {@link io.ringtail.cluster.sloppy.RecordWrites}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.sloppy;

import org.jspecify.annotations.NullMarked;
