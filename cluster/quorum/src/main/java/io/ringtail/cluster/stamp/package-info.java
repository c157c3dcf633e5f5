/**
 * Stamps: names for what a replica holds of a slot. Two replicas that are in sync at one stamp hold the same records,
 * so a read compares stamps, and a leader reads its own store. {@code docs/leaders.md} has the rules.
 *
 * <p>Uses the engine, {@code ring}, {@code message} and {@code transport}. Start reading at
 * {@link io.ringtail.cluster.stamp.SlotStamp}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.stamp;

import org.jspecify.annotations.NullMarked;
