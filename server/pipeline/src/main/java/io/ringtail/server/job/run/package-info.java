/**
 * What commands, transactions and scripts all run with: the context of a thread, the keys of a job, statistics,
 * monitors and the words of errors. Of the packages below {@code job} it uses none.
 *
 * <p>Start at {@link io.ringtail.server.job.run.RunContext}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job.run;

import org.jspecify.annotations.NullMarked;
