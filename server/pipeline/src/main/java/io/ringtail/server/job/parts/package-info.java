/**
 * Cuts a command or a transaction with keys of several slots into parts, which run as jobs. Uses {@code job.run}.
 *
 * <p>Start at {@link io.ringtail.server.job.parts.PartsCutter}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.parts;

import org.jspecify.annotations.NullMarked;
