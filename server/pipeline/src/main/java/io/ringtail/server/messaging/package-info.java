/**
 * What a server sends to clients without being asked: published messages, keyspace notifications and invalidations,
 * from this node and from all others. {@code docs/messages.md} says what is promised.
 *
 * <p>May use {@code command}, {@code session}, {@code config} and the cluster. Start at
 * {@link io.ringtail.server.messaging.Messaging}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.messaging;

import org.jspecify.annotations.NullMarked;
