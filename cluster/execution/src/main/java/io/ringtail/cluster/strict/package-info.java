/**
 * The way of jobs through leaders: changes commit as one entry, locks are borrowed, and a read shows one moment.
 *
 * <p>Uses {@code cluster.fetch} and {@code cluster.leader}, and does not know {@code cluster.sloppy}. Start reading at
 * {@link io.ringtail.cluster.strict.EntryCommit}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.strict;

import org.jspecify.annotations.NullMarked;
