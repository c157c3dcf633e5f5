/**
 * Feeds: the changes under a prefix, as entries of an ordinary stream.
 *
 * <p>Uses {@code changes} and the commands on streams. Start reading at {@link io.ringtail.server.feed.FeedRun}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.feed;

import org.jspecify.annotations.NullMarked;
