/**
 * Runs a script in the exclusive section, or on a script thread when it takes long. Uses {@code job.run}, {@code
 * script} and {@code lua}.
 *
 * <p>Start at {@link io.ringtail.server.job.script.ScriptRuns}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.script;

import org.jspecify.annotations.NullMarked;
