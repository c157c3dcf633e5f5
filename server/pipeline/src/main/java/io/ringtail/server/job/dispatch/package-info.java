/**
 * The path that every job takes: {@code CommandChecks} admit it, {@code JobDriver} routes it, and {@code Runner} runs
 * its handlers and commits the changes. Uses {@code job.run}, {@code job.script}, {@code job.transaction} and {@code
 * job.parts}, and no family of commands.
 *
 * <p>Start at {@link io.ringtail.server.job.dispatch.Dispatcher}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.dispatch;

import org.jspecify.annotations.NullMarked;
