/**
 * The encoding of messages between nodes: numbers, keys, records and the type of each message. Pure.
 * {@code docs/formats/node-protocol.md} specifies every byte. Uses {@code engine.record} only.
 *
 * <p>Start reading at {@link io.ringtail.cluster.message.MessageWriter}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.cluster.message;

import org.jspecify.annotations.NullMarked;
