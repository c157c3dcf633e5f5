/**
 * Sockets of clients: listens, accepts, and joins each connection to its conversation.
 *
 * <p>Uses {@code conversation} and what that uses. With {@code loop} and {@code peer} the only package that knows
 * Netty's channels.
 * Start reading at {@link io.ringtail.server.net.Listener}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.net;

import org.jspecify.annotations.NullMarked;
