package io.ringtail.server.job.run;

import io.ringtail.protocol.ReplyScanner;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.metrics.ErrorCounts;
import io.ringtail.server.metrics.ErrorCounts.Access;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Counts each error that a client gets once, at the client's node. An error that is written in the client's own
 * pipeline counts at once. A job may also run without its session, here or on another node, and may be tried again
 * there. Its error counts when the reply reaches the client's connection.
 */
public final class ErrorReplies {
    private ErrorReplies() {}

    /** Counts the encoded reply at {@code offset} if it is an error, and the errors among the replies of an EXEC. */
    public static void delivered(ErrorCounts counts, @Nullable Command command, byte[] reply, int offset) {
        delivered(counts, access(command), reply, offset);
        if (command == null || !command.has(CommandFlag.RUNS_QUEUE) || reply[offset] != '*') {
            return;
        }
        int end = ReplyScanner.end(reply, offset);
        int at = offset;
        while (reply[at] != '\n') {
            at++;
        }
        for (at++; at < end; at = ReplyScanner.end(reply, at)) {
            delivered(counts, Access.WRITE, reply, at);
        }
    }

    /** Counts the encoded reply at {@code offset} if it is an error. */
    public static void delivered(ErrorCounts counts, Access access, byte[] reply, int offset) {
        if (reply[offset] != '-') {
            return;
        }
        int size = 0;
        while (size <= ErrorCounts.CODE_CHARS_MAX && reply[offset + 1 + size] != '\r') {
            size++;
        }
        counts.count(new String(reply, offset + 1, size, StandardCharsets.ISO_8859_1), access);
    }

    static Access access(@Nullable Command command) {
        if (command == null) {
            return Access.NONE;
        }
        if (command.has(CommandFlag.READONLY)) {
            return Access.READ;
        }
        boolean writes = command.has(CommandFlag.WRITE)
                || command.has(CommandFlag.SCRIPT)
                || command.has(CommandFlag.RUNS_QUEUE);
        return writes ? Access.WRITE : Access.NONE;
    }
}
