/**
 * {@code CLUSTER} and the {@code RT.} commands: members, the ring, repairs and siblings.
 *
 * <p>Uses {@code command}, {@code command.service}, {@code command.data} and {@code cluster}.
 * Start reading at {@link io.ringtail.server.command.cluster.RingCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.cluster;

import org.jspecify.annotations.NullMarked;
