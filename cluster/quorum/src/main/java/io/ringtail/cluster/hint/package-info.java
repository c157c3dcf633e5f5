/**
 * Hints: writes that a node keeps for a member it could not reach. Each hint is a record in a store of its own. Hints
 * are delivered as ordinary writes, which merge, so neither their order nor a repeated delivery matters. They are
 * bounded in bytes and in age; what exceeds the bounds is repaired by comparing replicas.
 *
 * <p>Uses the engine and its records, {@code cluster.clock}, {@code cluster.flaw} and {@code cluster.transport}; no
 * threads. Start reading at {@link io.ringtail.cluster.hint.HintStore}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.hint;

import org.jspecify.annotations.NullMarked;
