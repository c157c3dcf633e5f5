/**
 * Runs the commands of a transaction. Uses {@code job.run}, {@code job.script} and {@code job.parts}.
 *
 * <p>Start at {@link io.ringtail.server.job.transaction.TransactionRun}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.transaction;

import org.jspecify.annotations.NullMarked;
