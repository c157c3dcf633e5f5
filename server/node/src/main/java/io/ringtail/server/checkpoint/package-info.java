/**
 * Makes pages of the chains of trees, by commands that the server gives itself.
 *
 * <p>Uses {@code command}, {@code job}, {@code session} and the engine. Start reading at
 * {@link io.ringtail.server.checkpoint.Checkpointer}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.checkpoint;

import org.jspecify.annotations.NullMarked;
