/**
 * Lets a Redis, a Valkey or an import follow the whole cluster through one node: a snapshot, and then each changed key
 * as {@code RESTORE} or {@code UNLINK}. These commands may be repeated, so the snapshot need not be of one moment. Of a
 * large collection or string, only the parts that differ are sent.
 *
 * <p>Uses {@code changes}, and the export of {@code migration}. Start reading at {@link
 * io.ringtail.server.psync.FollowerRun}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.psync;

import org.jspecify.annotations.NullMarked;
