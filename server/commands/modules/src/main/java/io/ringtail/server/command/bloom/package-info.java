/**
 * Bloom filters and the commands {@code BF.*}. Uses {@code command.filter} and {@code command.module}. Start at {@link
 * io.ringtail.server.command.bloom.OpenBloom}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.bloom;

import org.jspecify.annotations.NullMarked;
