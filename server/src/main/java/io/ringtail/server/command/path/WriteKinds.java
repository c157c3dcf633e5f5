package io.ringtail.server.command.path;

import io.ringtail.engine.record.WriteKind;
import io.ringtail.lua.Script;
import io.ringtail.lua.ScriptFlag;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.Queued;
import java.util.List;
import java.util.Objects;

/**
 * Which commands a full disk still takes. The rules are those of Redis at its {@code maxmemory}, except that commands
 * that copy here count as adding. Immutable.
 */
final class WriteKinds {
    /** By the index of a command. */
    private final WriteKind[] kinds;

    WriteKinds(CommandTable table) {
        List<Command> all = table.indexed();
        kinds = new WriteKind[all.size()];
        all.forEach(command -> kinds[command.index()] = classify(command));
    }

    /** A command that writes nothing counts as removing: it may delete a key that has expired. */
    private static WriteKind classify(Command command) {
        return switch (command.fullName()) {
            case "flushall", "flushdb" -> WriteKind.URGENT;
            // An expiry that is far away frees nothing, and must not take the room that DEL needs.
            case "expire", "pexpire", "expireat", "pexpireat", "getex", "persist" -> WriteKind.MIXED;
            case "hexpire", "hpexpire", "hexpireat", "hpexpireat", "hgetex", "hpersist" -> WriteKind.MIXED;
            case "xreadgroup", "xclaim", "xautoclaim" -> WriteKind.MIXED;
            case "rename", "renamenx", "move", "swapdb" -> WriteKind.ADDS;
            default -> command.has(CommandFlag.DENYOOM) ? WriteKind.ADDS : WriteKind.REMOVES;
        };
    }

    private WriteKind of(Command command) {
        return command.index() < kinds.length ? kinds[command.index()] : classify(command);
    }

    WriteKind of(Job job) {
        Queued queued = job.queued();
        if (queued == null) {
            return of(job.command());
        }
        WriteKind all = WriteKind.URGENT;
        for (int i = 0; i < queued.count() && all != WriteKind.ADDS; i++) {
            all = all.and(of(queued.command(i)));
        }
        return all;
    }

    static long bytesOf(Job job) {
        Queued queued = job.queued();
        return queued == null ? bytesOf(job.request()) : queued.transaction().bytes();
    }

    /** @param hasWritten whether the script has called a writing command before this one */
    static WriteKind inScript(Command command, Invocation invocation, boolean hasWritten) {
        WriteKind kind = classify(command);
        if (kind != WriteKind.ADDS) {
            return kind;
        }
        Script script = invocation.script();
        boolean goesOn = script != null && !script.hasShebang()
                ? hasWritten
                : (script == null
                                ? Objects.requireNonNull(invocation.function())
                                        .function()
                                        .flags()
                                : script.flags())
                        .contains(ScriptFlag.ALLOW_OOM);
        return goesOn ? WriteKind.MIXED : WriteKind.ADDS;
    }

    /** About how many bytes a request writes, if it writes its arguments. */
    static long bytesOf(Request request) {
        int last = request.count() - 1;
        return (long) request.offset(last) + request.size(last) - request.offset(0);
    }
}
