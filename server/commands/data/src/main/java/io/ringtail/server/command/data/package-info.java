/**
 * The commands on keys and values, one class for each family. A handler is a plain function of its arguments and a
 * {@code DataView}; it knows neither nodes nor threads.
 *
 * <p>Uses {@code command}, {@code command.dump}, records and {@code cluster.execution}.
 * Start reading at {@link io.ringtail.server.command.data.StringCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.data;

import org.jspecify.annotations.NullMarked;
