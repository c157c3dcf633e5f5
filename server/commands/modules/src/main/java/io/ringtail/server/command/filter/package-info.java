/**
 * What Bloom filters and Cuckoo filters have in common: layers of blocks, counts that merge, and chunks. Uses {@code
 * command}, {@code command.module} and {@code collection}. Start at {@link
 * io.ringtail.server.command.filter.OpenFilter}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.filter;

import org.jspecify.annotations.NullMarked;
