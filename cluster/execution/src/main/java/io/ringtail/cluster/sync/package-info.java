/**
 * Brings the slots of this node into sync: a leader founds their bases, and a follower compares them with its leader.
 *
 * <p>Uses {@code stamp}, {@code leader} and {@code antientropy}. Start reading at
 * {@link io.ringtail.cluster.sync.SlotSync}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.sync;

import org.jspecify.annotations.NullMarked;
