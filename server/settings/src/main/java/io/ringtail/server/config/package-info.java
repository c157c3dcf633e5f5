/**
 * The settings: one table from which the configuration file, the command line, {@code CONFIG} and {@code --help} come.
 *
 * <p>Uses nothing of the server. Start reading at {@link io.ringtail.server.config.Settings}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.config;

import org.jspecify.annotations.NullMarked;
