/**
 * Checks a simulated run: takes the history of the clients' operations and the final state of the nodes, and verifies
 * the promises. Each checker is named for what it proves.
 *
 * <p>Pure: uses only the engine's order of versions. Start reading at
 * {@link io.ringtail.simulation.check.History}, then {@link io.ringtail.simulation.check.NothingStale}.
 */
@NullMarked
package io.ringtail.simulation.check;

import org.jspecify.annotations.NullMarked;
