package io.ringtail.server.orphan;

import io.ringtail.cluster.collection.Orphans;
import io.ringtail.cluster.flaw.Flaw;
import io.ringtail.cluster.watch.OrphanSearch;
import io.ringtail.engine.record.Key;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.CommandTable;
import java.nio.charset.StandardCharsets;

/**
 * {@code RT.COLLECT}: deletes an inode that one replica has taken for an orphan, if that is true under the slot's lock.
 * Stateless.
 */
public final class CollectCommand {
    private static final byte[] NAME = "rt.collect".getBytes(StandardCharsets.US_ASCII);

    private CollectCommand() {}

    public static void register(CommandTable table) {
        table.add("rt.collect", 3, CollectCommand::collect)
                .flags(CommandFlag.WRITE, CommandFlag.ADMIN, CommandFlag.NOSCRIPT)
                .keys(1, 1, 1)
                .docs("ringtail", "0.3.0", "O(1)", "Deletes an inode that its key no longer points to.", "key inode");
    }

    public static Request request(OrphanSearch.Suspect suspect) {
        return Request.of(NAME, suspect.name().userKey(), suspect.inode().userKey());
    }

    private static void collect(Call call) {
        Key inode = call.key(Key.HIDDEN_DATABASE, 2, call.otherKey());
        boolean trustsSearch = call.execution().has(Flaw.ORPHAN_UNCHECKED);
        boolean isCollected = Orphans.collect(call.data(), call.elements(), call.key(1), inode, trustsSearch);
        call.reply().integer(isCollected ? 1 : 0);
    }
}
