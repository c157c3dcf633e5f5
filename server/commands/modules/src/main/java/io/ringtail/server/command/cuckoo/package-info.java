/**
 * Cuckoo filters and the commands {@code CF.*}. Uses {@code command.filter} and {@code command.module}. Start at {@link
 * io.ringtail.server.command.cuckoo.OpenCuckoo}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.cuckoo;

import org.jspecify.annotations.NullMarked;
