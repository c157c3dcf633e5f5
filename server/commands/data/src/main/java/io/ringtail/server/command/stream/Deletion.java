package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.server.command.CommandFlag.FAST;

import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One {@code XDELEX} or {@code XACKDEL}. Made for the command; confined to its thread. */
final class Deletion {
    private static final int NOT_FOUND = -1;
    private static final int DELETED = 1;
    private static final int STILL_REFERRED_TO = 2;

    private final Call call;
    private final OpenStream stream;
    private final boolean acknowledges;
    private @Nullable References references;

    /** The arguments {@code [firstId, firstId + idCount)} are the ids. */
    private int firstId;

    private int idCount;

    static void register(CommandTable table) {
        table.addChange("xdelex", -5, call -> new Deletion(call, false).run())
                .flags(FAST)
                .docs(
                        "8.2.0",
                        "O(G log N) for each entry, G groups",
                        "Deletes entries, and minds the groups.",
                        "key [KEEPREF|DELREF|ACKED] IDS numids id [id ...]");
        table.addChange("xackdel", -6, call -> new Deletion(call, true).run())
                .flags(FAST)
                .docs(
                        "8.2.0",
                        "O(G log N) for each entry, G groups",
                        "Acknowledges and deletes entries.",
                        "key group [KEEPREF|DELREF|ACKED] IDS numids id [id ...]");
    }

    private Deletion(Call call, boolean acknowledges) {
        this.call = call;
        this.stream = call.trees().stream();
        this.acknowledges = acknowledges;
    }

    private void readOptions() {
        for (int i = acknowledges ? 3 : 2; i < call.count(); i++) {
            References named = References.at(call.request(), i);
            if (named != null && references == null) {
                references = named;
            } else if (call.is(i, "IDS") && i + 1 < call.count()) {
                long count = call.integer(++i, 1, "ERR Number of IDs must be a positive integer");
                if (count >= call.count() - i) {
                    throw new CommandException("ERR The `numids` parameter must match the number of arguments");
                }
                firstId = i + 1;
                idCount = (int) count;
                i += idCount;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (idCount == 0) {
            throw new CommandException("ERR IDS option is required");
        }
    }

    private void run() {
        boolean exists = call.open(stream, 1, CHANGE);
        stream.checkUpgraded(acknowledges ? "XACKDEL" : "XDELEX");
        readOptions();
        ConsumerGroup group = acknowledges ? stream.group(call.bytes(2)) : null;
        if (!exists || (acknowledges && group == null)) {
            call.reply().arrayHeader(idCount);
            for (int i = 0; i < idCount; i++) {
                call.reply().integer(NOT_FOUND);
            }
            return;
        }
        List<StreamId> ids = StreamIds.between(call, firstId, firstId + idCount);
        List<ConsumerGroup> groups =
                references == null || references == References.KEEPREF ? List.of() : stream.groups();
        stream.maybeTakeLong((long) idCount * groups.size());
        long sizeBefore = stream.size();
        call.reply().arrayHeader(idCount);
        for (StreamId id : ids) {
            call.reply().integer(group == null || group.acknowledge(id) ? delete(id, groups) : NOT_FOUND);
        }
        boolean hasDeleted = stream.size() < sizeBefore;
        stream.commit();
        if (hasDeleted) {
            call.changed(KeyEvent.XDEL, 1);
        }
    }

    private int delete(StreamId id, List<ConsumerGroup> groups) {
        if (references == References.ACKED && References.exist(groups, id)) {
            return STILL_REFERRED_TO;
        }
        if (references == References.DELREF) {
            groups.forEach(group -> group.acknowledge(id));
        }
        return stream.delete(id) || acknowledges ? DELETED : NOT_FOUND;
    }
}
