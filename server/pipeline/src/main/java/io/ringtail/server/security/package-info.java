/**
 * Users, what they may do, and the secrets of a cluster; {@code docs/security.md} says what is promised.
 *
 * <p>May use {@code tls}, {@code command}, {@code session}, {@code config} and the cluster. Start at
 * {@link io.ringtail.server.security.Security}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.security;

import org.jspecify.annotations.NullMarked;
