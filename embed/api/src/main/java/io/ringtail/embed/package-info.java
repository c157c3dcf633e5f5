/**
 * Ringtail within another program: a node, or a whole cluster, that starts and stops as an object does, for programs
 * that want a store of their own and for tests that want a Redis.
 *
 * <p>The only package of Ringtail that programs are to use, beside {@code io.ringtail.junit}. Imports {@code server}
 * and {@code protocol.client}. Start reading at {@link io.ringtail.embed.Ringtail}.
 */
@NullMarked
package io.ringtail.embed;

import org.jspecify.annotations.NullMarked;
