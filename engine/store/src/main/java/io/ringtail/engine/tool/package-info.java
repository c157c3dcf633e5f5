/**
 * Tools for a data directory that no server has open: they print its files, verify all checksums, and repair the commit
 * log.
 *
 * <p>Uses the packages whose files it reads. Start reading at {@link io.ringtail.engine.tool.OfflineStore}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.engine.tool;

import org.jspecify.annotations.NullMarked;
