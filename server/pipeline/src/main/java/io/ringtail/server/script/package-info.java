/**
 * The scripts and function libraries that a server knows, their exchange with other nodes, and the threads for long
 * scripts. The package {@code job.script} runs them; {@code docs/scripts.md} says what is promised.
 *
 * <p>May use {@code lua}, {@code command}, {@code session}, {@code config}, {@code loop} and the cluster. Start at
 * {@link io.ringtail.server.script.Scripts}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.script;

import org.jspecify.annotations.NullMarked;
