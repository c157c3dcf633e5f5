/**
 * Finds out when tombstones can be deleted.
 *
 * <p>A tombstone hides older versions of its key. Such a version may still be on a replica that missed the deletion, in
 * a hint, or in a message under way. The tombstone can be deleted when no older version can appear any more. Three
 * points in time establish that; each is at most as late as the one before:
 *
 * <ol>
 *   <li><b>Closed.</b> The member accepts no client's write with a version up to this time, neither into its store nor
 *       into its hints, and it has no hint that old. To a write that comes too late it answers which version it would
 *       accept, and the coordinator sends the write again with that version.
 *   <li><b>Whole.</b> All members are closed through this time, and afterwards the replica has compared all its data
 *       with every other replica. So it holds everything that any of them held up to this time, and nothing can be
 *       added. An older version that it lacks was superseded.
 *   <li><b>Settled.</b> All members have announced to be whole through this time. A tombstone up to this time hides
 *       nothing any more, on any node.
 * </ol>
 *
 * <p>An old copy of a data directory breaks the third point. {@link io.ringtail.cluster.settle.CopyVerdict} says what
 * such a copy has to drop.
 *
 * <p>None of this depends on correct clocks or on timeouts. A wrong clock, a member that is down, or a replica that
 * cannot be compared only delays the deletion. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.settle;

import org.jspecify.annotations.NullMarked;
