/**
 * Top-k sketches. Uses {@code command}, {@code command.module} and {@code collection}. Start at {@link
 * io.ringtail.server.command.topk.OpenTopK}.
 */
@NullMarked
package io.ringtail.server.command.topk;

import org.jspecify.annotations.NullMarked;
