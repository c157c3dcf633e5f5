/**
 * T-digests. Uses {@code command}, {@code command.module} and {@code collection}. Start at {@link
 * io.ringtail.server.command.tdigest.Centroids}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.tdigest;

import org.jspecify.annotations.NullMarked;
