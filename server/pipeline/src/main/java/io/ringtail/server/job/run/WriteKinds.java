package io.ringtail.server.job.run;

import io.ringtail.engine.record.WriteKind;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import java.util.List;

/**
 * Which commands a full disk still takes. The rules are those of Redis at its {@code maxmemory}, except that commands
 * that copy here count as adding. Immutable.
 */
public final class WriteKinds {
    /** By the index of a command. */
    private final WriteKind[] kinds;

    public WriteKinds(CommandTable table) {
        List<Command> all = table.indexed();
        kinds = new WriteKind[all.size()];
        all.forEach(command -> kinds[command.index()] = classify(command));
    }

    /** A command that writes nothing counts as removing: it may delete a key that has expired. */
    private static WriteKind classify(Command command) {
        return switch (command.fullName()) {
            // A flush leaves inodes to RT.COLLECT, so a disk that takes the one has to take the other.
            case "flushall", "flushdb", "rt.collect" -> WriteKind.URGENT;
            // An expiry that is far away frees nothing, and must not take the room that DEL needs.
            case "expire", "pexpire", "expireat", "pexpireat", "getex", "persist" -> WriteKind.MIXED;
            case "hexpire", "hpexpire", "hexpireat", "hpexpireat", "hgetex", "hpersist" -> WriteKind.MIXED;
            case "xreadgroup", "xclaim", "xautoclaim", "xnack", "xcfgset" -> WriteKind.MIXED;
            case "smove", "xgroup|setid" -> WriteKind.MIXED;
            case "json.numincrby", "json.nummultby", "json.numpowby", "json.toggle" -> WriteKind.MIXED;
            case "rename", "renamenx", "move", "swapdb" -> WriteKind.ADDS;
            default -> command.has(CommandFlag.DENYOOM) ? WriteKind.ADDS : WriteKind.REMOVES;
        };
    }

    private WriteKind of(Command command) {
        return command.index() < kinds.length ? kinds[command.index()] : classify(command);
    }

    public WriteKind of(Job job) {
        QueuedTransaction queued = job.queued();
        if (queued == null) {
            return of(job.command());
        }
        WriteKind all = WriteKind.URGENT;
        for (int i = 0; i < queued.count() && all != WriteKind.ADDS; i++) {
            all = all.and(of(queued.command(i)));
        }
        return all;
    }

    public static long bytesOf(Job job) {
        QueuedTransaction queued = job.queued();
        return queued == null ? bytesOf(job.request()) : queued.transaction().bytes();
    }

    /** @param mayAdd whether the script may go on when the disk is full */
    public static WriteKind inScript(Command command, boolean mayAdd) {
        WriteKind kind = classify(command);
        return kind == WriteKind.ADDS && mayAdd ? WriteKind.MIXED : kind;
    }

    /** About how many bytes a request writes, if it writes its arguments. */
    public static long bytesOf(Request request) {
        int last = request.count() - 1;
        return (long) request.offset(last) + request.size(last) - request.offset(0);
    }
}
