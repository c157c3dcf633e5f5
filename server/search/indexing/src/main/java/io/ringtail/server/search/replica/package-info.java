/**
 * Lets one replica answer a search alone, by having it catch up with the change lists of a read quorum first.
 *
 * <p>Uses {@code catalog}, the ring and anti-entropy. Start reading at {@link
 * io.ringtail.server.search.replica.FollowedLists}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.search.replica;

import org.jspecify.annotations.NullMarked;
