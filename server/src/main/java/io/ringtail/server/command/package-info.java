/**
 * The Redis commands: one table of all commands, one class per family.
 *
 * <p>A family registers its commands with {@link io.ringtail.server.command.CommandTable}, metadata and handler
 * together. {@code COMMAND}, the dispatcher's checks and the routing by key all read that table. Uses {@code config},
 * {@code metrics}, {@code session}, the protocol, records, {@code DataView} and, for commands about the cluster, the
 * packages of {@code cluster}. Uses neither sockets nor the storage engine. Start reading at
 * {@link io.ringtail.server.command.Call}, for the cluster at {@link io.ringtail.server.command.ClusterView}.
 */
@NullMarked
package io.ringtail.server.command;

import org.jspecify.annotations.NullMarked;
