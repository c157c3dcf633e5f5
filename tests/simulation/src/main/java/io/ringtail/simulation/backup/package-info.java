/**
 * Backups of a simulated cluster, taken and restored by the production code.
 *
 * <p>Uses {@code simulation}, its nodes and its world, and {@code server.backup}. Start reading at {@link
 * io.ringtail.simulation.backup.SimulatedBackups}.
 */
@NullMarked
package io.ringtail.simulation.backup;

import org.jspecify.annotations.NullMarked;
