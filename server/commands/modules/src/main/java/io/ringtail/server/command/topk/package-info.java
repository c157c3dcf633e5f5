/**
 * Top-k sketches. Uses {@code command}, {@code command.module} and {@code collection}. Start at {@link
 * io.ringtail.server.command.topk.OpenTopK}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.topk;

import org.jspecify.annotations.NullMarked;
