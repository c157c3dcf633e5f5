/**
 * Count-min sketches. Uses {@code command}, {@code command.module} and {@code collection}. Start at {@link
 * io.ringtail.server.command.cms.OpenCountMin}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.cms;

import org.jspecify.annotations.NullMarked;
