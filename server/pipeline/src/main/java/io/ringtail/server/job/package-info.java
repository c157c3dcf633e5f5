/**
 * A command or a transaction from its arrival to its reply. The package uses the command table, sessions and routes.
 * Start at {@link io.ringtail.server.job.Job}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.job;

import org.jspecify.annotations.NullMarked;
