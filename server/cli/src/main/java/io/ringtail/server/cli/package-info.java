/**
 * The command line, {@code ringtail}: the server, and tools for the files of a server that is not running.
 *
 * <p>May use every package of the server, and the tools of the engine. Start reading at
 * {@link io.ringtail.server.cli.Main}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.cli;

import org.jspecify.annotations.NullMarked;
