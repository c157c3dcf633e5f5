/**
 * A node's side of a backup: the command {@code RT.BACKUP}, and the descriptions that it sends. The tool that copies
 * and restores is in {@code server.backup}.
 *
 * <p>Uses the engine, the topology and the services. Start reading at {@link
 * io.ringtail.server.command.backup.BackupCommands}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.backup;

import org.jspecify.annotations.NullMarked;
