/**
 * Frees the inodes of collections whose keys were overwritten or have expired.
 *
 * <p>Uses {@code command}, {@code job}, {@code loop} and the cluster. Start reading at
 * {@link io.ringtail.server.orphan.OrphanCollector}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.orphan;

import org.jspecify.annotations.NullMarked;
