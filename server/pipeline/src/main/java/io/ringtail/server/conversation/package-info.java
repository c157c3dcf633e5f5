/**
 * Conversations with clients: requests in order, replies in order, what replies wait for, and the memory of both.
 *
 * <p>Uses {@code job} and the packages below it, and Netty's buffers and event loops, but no sockets.
 * Start reading at {@link io.ringtail.server.conversation.Conversation}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.conversation;

import org.jspecify.annotations.NullMarked;
