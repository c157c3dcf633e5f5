package io.ringtail.server.job.queue;

import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.job.run.CommandErrors;
import org.jspecify.annotations.Nullable;

/**
 * Says which commands a node takes from another node. A forwarded job skips the checks of a client's command, and runs
 * on an event loop, in the way of all other jobs of its slot. Pure.
 */
final class ForwardedCommands {

    private ForwardedCommands() {}

    /**
     * Returns the error for a request that must not run; null if it may.
     *
     * @param command what the request names; null if this node does not know it
     */
    static @Nullable String refusal(@Nullable Command command, Request request, boolean isInTransaction) {
        if (command == null) {
            return CommandErrors.unknownCommand(request);
        }
        if (!command.takes(request.count())) {
            return CommandErrors.wrongArity(command);
        }
        boolean isForwarded =
                command.isQueued() && (isInTransaction ? !command.has(CommandFlag.NO_MULTI) : mayHaveOwner(command));
        return isForwarded ? null : "ERR this command is never forwarded between nodes: " + command.fullName();
    }

    /** A script may use keys that it does not name. */
    private static boolean mayHaveOwner(Command command) {
        boolean usesData = command.has(CommandFlag.WRITE) || command.has(CommandFlag.READONLY);
        return command.has(CommandFlag.SCRIPT) || (usesData && KeyPositions.hasKeys(command));
    }
}
