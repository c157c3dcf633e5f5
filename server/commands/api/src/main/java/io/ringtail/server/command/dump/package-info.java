/**
 * Values in Redis' own bytes, as {@code DUMP} writes them and {@code RESTORE} reads them.
 *
 * <p>Uses {@code command} and records.
 * Start reading at {@link io.ringtail.server.command.dump.DumpPayload}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.dump;

import org.jspecify.annotations.NullMarked;
