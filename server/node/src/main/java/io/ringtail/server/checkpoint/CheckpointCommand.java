package io.ringtail.server.checkpoint;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.record.Key;
import io.ringtail.engine.resident.WantedCheckpoints.Wanted;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.data.WholeTrees;
import io.ringtail.server.command.service.Arguments;
import java.nio.charset.StandardCharsets;

/**
 * {@code RT.CHECKPOINT}: one step of the checkpoint of a tree. It is a write like any other, so it runs at the leader,
 * under the slot's lock, and in one entry with the commands of clients. It names the database, because an inode is in one
 * that nobody can select. Stateless.
 */
public final class CheckpointCommand {

    private CheckpointCommand() {}

    public static void register(CommandTable table) {
        table.add("rt.checkpoint", 4, CheckpointCommand::step)
                .flags(
                        CommandFlag.WRITE,
                        CommandFlag.ADMIN,
                        CommandFlag.NOSCRIPT,
                        CommandFlag.CHANGES_COLLECTION,
                        CommandFlag.MAY_TAKE_LONG,
                        CommandFlag.UPKEEP)
                .keys(1, 1, 1)
                .docs(
                        "ringtail",
                        "0.4.0",
                        "O(1)",
                        "Writes some pages of a list, a sorted set or a stream.",
                        "key database time");
    }

    static Request request(Wanted wanted) {
        return Request.of(
                ascii("rt.checkpoint"),
                wanted.key().userKey(),
                ascii(wanted.key().database()),
                ascii(wanted.markHlc()));
    }

    private static byte[] ascii(Object word) {
        return word.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private static void step(Call call) {
        int database = Arguments.between(call, 2, 0, Key.HIDDEN_DATABASE, "ERR DB index is out of range");
        long markHlc = call.integer(3);
        Key key = call.key(database, 1, call.otherKey());
        CollectionType type =
                call.data().readRecord(key, call.record()) ? call.record().collectionType() : null;
        boolean goesOn = type != null
                && type.isTree()
                && WholeTrees.of(call.trees(), type).checkpoint(key, markHlc);
        call.reply().integer(goesOn ? 1 : 0);
    }
}
