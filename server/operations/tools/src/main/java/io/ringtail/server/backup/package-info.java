/**
 * Backups of running nodes, and data directories made of them. A backup has each node's tables and the log behind them.
 * Records merge in any order, so the data at a moment are the merge of all transactions that are not later.
 * Backups lie in a directory or in a bucket of S3: see {@link io.ringtail.server.backup.BackupPlace}.
 *
 * <p>Uses the engine, the topology, {@code remote} and {@code tls}.
 * Start reading at {@link io.ringtail.server.backup.BackupRun}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.backup;

import org.jspecify.annotations.NullMarked;
