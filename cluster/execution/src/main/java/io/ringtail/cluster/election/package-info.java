/**
 * Who leads a shard. {@link io.ringtail.cluster.election.Election} and {@link io.ringtail.cluster.election.Voter} are
 * needed for safety; the campaign only decides when to try. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.election;

import org.jspecify.annotations.NullMarked;
