package io.ringtail.server.command.data;

import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.ElementChanges;
import io.ringtail.engine.record.Key;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFailure;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.command.ScratchMemory;
import io.ringtail.server.command.dump.DumpPayload;
import io.ringtail.server.command.dump.RdbWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code SWAPDB}. A record's database is part of its key, so both databases are read and written anew, in one exclusive
 * section and one frame of the log. A cluster has no such moment, and refuses as Redis Cluster does. Stateless.
 */
final class SwapCommand {
    private record Moved(Key to, DumpPayload value, long endMillis) {}

    private SwapCommand() {}

    static void register(CommandTable table) {
        table.add("swapdb", 3, SwapCommand::swap)
                .flags(WRITE, CommandFlag.NOSCRIPT)
                .docs("4.0.0", "O(N), N bytes in both databases", "Exchanges the keys of two databases.",
                        "index1 index2");
    }

    private static void swap(Call call) {
        if (!call.data().isAlone()) {
            throw new CommandFailure("ERR SWAPDB is not allowed in cluster mode");
        }
        long first = call.integer(1, Integer.MIN_VALUE, "ERR invalid first DB index");
        long second = call.integer(2, Integer.MIN_VALUE, "ERR invalid second DB index");
        if (Math.min(first, second) < 0 || Math.max(first, second) >= call.databaseCount()) {
            throw KeyCommands.DATABASE_OUT_OF_RANGE;
        }
        if (first != second) {
            call.data().takeLong();
            ScratchMemory memory = new ScratchMemory(call);
            List<Moved> all = read(call, (int) first, (int) second, memory);
            all.addAll(read(call, (int) second, (int) first, memory));
            // Nothing may be committed early: a failure after that would leave the databases cleared.
            call.execution().guardKeys();
            call.data().clearDatabase((int) first);
            call.data().clearDatabase((int) second);
            all.forEach(moved -> SerializationCommands.store(call, moved.to, moved.value, moved.endMillis));
        }
        call.reply().ok();
    }

    private static List<Moved> read(Call call, int from, int to, ScratchMemory memory) {
        List<byte[]> names = new ArrayList<>();
        call.data().eachKey(from, (_, _, _) -> true, key -> names.add(memory.keep(key.userKey())));
        List<Moved> all = new ArrayList<>();
        for (byte[] name : names) {
            Key key = new Key().set(from, name);
            if (call.data().read(key, call.record())) {
                RdbWriter dumped = SerializationCommands.payloadOf(call, key);
                DumpPayload value = DumpPayload.parse(memory.keep(dumped.array()), 0, dumped.size(), _ -> {});
                ElementChanges elements = value.elements();
                NamedElements.checkBytes(key, elements == null ? 0 : elements.count());
                all.add(new Moved(key.set(to, name), value, call.record().expireAtMillis()));
            }
        }
        return all;
    }
}
