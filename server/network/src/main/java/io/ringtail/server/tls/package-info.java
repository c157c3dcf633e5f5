/**
 * Makes TLS contexts of the settings and of the files that they name.
 *
 * <p>May use {@code config} and {@code loop}. Start at {@link io.ringtail.server.tls.Tls}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.tls;

import org.jspecify.annotations.NullMarked;
