package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Ranks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entries of streams. Stateless; each handler is confined to the thread of its call. */
public final class StreamCommands {
    private static final CommandException NOT_GREATER =
            new CommandException("ERR The ID specified in XADD is equal or smaller than the target stream top item");

    private StreamCommands() {}

    public static void register(CommandTable table) {
        table.addChange("xadd", -5, StreamCommands::xadd)
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("5.0.0", "O(1), and O(M) for M entries trimmed", "Adds an entry to a stream.",
                        "key [NOMKSTREAM] [KEEPREF|DELREF|ACKED] [IDMPAUTO pid|IDMP pid iid] [<MAXLEN|MINID> [=|~]"
                                + " threshold [LIMIT count]] id field value [field value ...]");
        table.addRead("xlen", 2, StreamCommands::xlen)
                .flags(FAST)
                .docs("5.0.0", "O(1)", "Counts the entries of a stream.", "key");
        table.addRead("xrange", -4, call -> range(call, false))
                .docs("5.0.0", "O(log N + M), M entries", "Lists the entries between two ids.",
                        "key first-id last-id [COUNT count]");
        table.addRead("xrevrange", -4, call -> range(call, true))
                .docs("5.0.0", "O(log N + M), M entries", "Lists the entries between two ids, backwards.",
                        "key last-id first-id [COUNT count]");
        table.addChange("xdel", -3, StreamCommands::xdel)
                .flags(READS_FIRST, FAST)
                .docs("5.0.0", "O(log N) for each entry", "Deletes entries.", "key id [id ...]");
        table.addChange("xtrim", -4, StreamCommands::xtrim)
                .flags(READS_FIRST, MAY_TAKE_LONG)
                .docs("5.0.0", "O(log N + M), M entries", "Removes the oldest entries.",
                        "key <MAXLEN|MINID> [=|~] threshold [LIMIT count] [KEEPREF|DELREF|ACKED]");
        table.addChange("xsetid", -3, StreamCommands::xsetid)
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("5.0.0", "O(log N)", "Sets the id that new entries have to exceed.",
                        "key last-id [ENTRIESADDED entries-added] [MAXDELETEDID max-deleted-id]");
        StreamRead.register(table);
        GroupCommands.register(table);
        PendingCommands.register(table);
        StreamInfoCommands.register(table);
        Deletion.register(table);
        Release.register(table);
        ProducerCommands.register(table);
    }

    static void replyEntry(ReplyWriter reply, OpenStream stream, long index) {
        reply.arrayHeader(2);
        replyIdAndFields(reply, stream, index);
    }

    static void replyIdAndFields(ReplyWriter reply, OpenStream stream, long index) {
        List<byte[]> fields = stream.fieldsAt(index);
        reply.bulk(stream.idAt(index).toString());
        reply.arrayHeader(fields.size());
        fields.forEach(reply::bulk);
    }

    static void replyEntries(ReplyWriter reply, OpenStream stream, Ranks indexes, boolean backwards) {
        reply.arrayHeader(indexes.replyCount());
        for (long i = 0; i < indexes.count(); i++) {
            replyEntry(reply, stream, indexes.at(i, backwards));
        }
    }

    private static void xadd(Call call) {
        Trimming trimming = new Trimming(call);
        boolean creates = true;
        int at = 2;
        Idempotence idempotence = null;
        for (int taken = 1; taken > 0 && at < call.count() && !call.is(at, "*"); at += taken) {
            if (Idempotence.isAt(call, at)) {
                idempotence = new Idempotence(call, at, idempotence);
                taken = idempotence.argumentCount();
            } else {
                creates &= !call.is(at, "NOMKSTREAM");
                taken = call.is(at, "NOMKSTREAM") ? 1 : trimming.read(at);
            }
        }
        String text = at == call.count() || call.is(at, "*") ? null : call.quoted(at);
        boolean isPartial = text != null && text.endsWith("-*");
        StreamId given = text == null ? null : StreamIds.parse(isPartial ? text.replace("-*", "-1") : text, 0);
        if (idempotence != null && given != null) {
            throw new CommandException("ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
        }
        trimming.check(false);
        if (call.count() - at < 3 || (call.count() - at) % 2 == 0) {
            throw CommandException.wrongArity("xadd");
        }
        if (StreamId.ZERO.equals(given)) {
            throw new CommandException("ERR The ID specified in XADD must be greater than 0-0");
        }
        call.limits().checkValueSize(call.request().offset(call.count() - 1) - call.request().offset(at + 1));
        OpenStream stream = call.trees().stream();
        if (!call.open(stream, 1, CHANGE) && !creates) {
            call.reply().nullBulk();
            return;
        }
        trimming.checkUpgraded(stream, "XADD");
        if (idempotence != null && idempotence.answersRepetition(at + 1)) {
            return;
        }
        StreamId id = nextId(stream.lastId(), given, isPartial, call.data().nowMillis());
        stream.add(id, call.request(), at + 1);
        if (idempotence != null) {
            idempotence.remember(id);
        }
        long trimmed = trimming.trim(stream);
        stream.commit();
        call.changed(KeyEvent.XADD, 1);
        if (trimmed > 0) {
            call.changed(KeyEvent.XTRIM, 1);
        }
        call.reply().bulk(id.toString());
    }

    /** @param isPartial whether only the time is given */
    private static StreamId nextId(StreamId last, @Nullable StreamId given, boolean isPartial, long nowMillis) {
        if (last.equals(StreamId.MAX)) {
            throw new CommandException("ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        if (given == null) {
            return Long.compareUnsigned(nowMillis, last.millis()) > 0 ? new StreamId(nowMillis, 0) : last.next();
        }
        long sequence = !isPartial ? given.sequence() : given.millis() == last.millis() ? last.sequence() + 1 : 0;
        StreamId id = new StreamId(given.millis(), sequence);
        if (!last.isBefore(id)) {
            throw NOT_GREATER;
        }
        return id;
    }

    private static void xlen(Call call) {
        OpenStream stream = call.trees().stream();
        call.reply().integer(call.open(stream, 1, READ) ? stream.size() : 0);
    }

    private static void range(Call call, boolean backwards) {
        StreamId first = StreamIds.bound(call, backwards ? 3 : 2, false);
        StreamId last = StreamIds.bound(call, backwards ? 2 : 3, true);
        long most = -1;
        for (int i = 4; i < call.count(); i += 2) {
            if (!call.is(i, "COUNT") || i + 1 == call.count()) {
                throw CommandException.SYNTAX;
            }
            most = Math.max(0, call.integer(i + 1));
        }
        OpenStream stream = call.trees().stream();
        if (call.open(stream, 1, READ) && most == 0) {
            call.reply().nullArray();
            return;
        }
        Ranks indexes = new Ranks(stream.countBefore(first), stream.countThrough(last));
        replyEntries(call.reply(), stream, indexes.limit(0, most, backwards), backwards);
    }

    private static void xdel(Call call) {
        OpenStream stream = call.trees().stream();
        List<StreamId> ids = call.open(stream, 1, CHANGE) ? StreamIds.between(call, 2, call.count()) : List.of();
        long before = stream.size();
        ids.forEach(stream::delete);
        answerRemoved(call, before - stream.size(), KeyEvent.XDEL);
    }

    private static void xtrim(Call call) {
        Trimming trimming = new Trimming(call);
        int at = 2;
        while (at < call.count()) {
            int taken = trimming.read(at);
            if (taken == 0) {
                throw CommandException.SYNTAX;
            }
            at += taken;
        }
        trimming.check(true);
        OpenStream stream = call.trees().stream();
        boolean exists = call.open(stream, 1, CHANGE);
        trimming.checkUpgraded(stream, "XTRIM");
        answerRemoved(call, exists ? trimming.trim(stream) : 0, KeyEvent.XTRIM);
    }

    private static void answerRemoved(Call call, long count, KeyEvent event) {
        if (count > 0) {
            call.trees().stream().commit();
            call.changed(event, 1);
        }
        call.reply().integer(count);
    }

    private static void xsetid(Call call) {
        StreamId id = StreamIds.exact(call, 2);
        long added = -1;
        StreamId deleted = StreamId.ZERO;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 < call.count() && call.is(i, "ENTRIESADDED")) {
                added = call.integerAtLeast(i + 1, 0, "ERR entries_added must be positive");
            } else if (i + 1 < call.count() && call.is(i, "MAXDELETEDID")) {
                deleted = StreamIds.exact(call, i + 1);
                refuseSmaller(id.isBefore(deleted), "ID", "the provided max_deleted_entry_id");
            } else {
                throw CommandException.SYNTAX;
            }
        }
        OpenStream stream = call.trees().stream();
        if (!call.open(stream, 1, CHANGE)) {
            throw CommandException.NO_SUCH_KEY;
        }
        refuseSmaller(id.isBefore(stream.deletedId()), "ID", "current max_deleted_entry_id");
        refuseSmaller(stream.countThrough(id) < stream.size(), "ID", "the target stream top item");
        refuseSmaller(added >= 0 && added < stream.size(), "entries_added", "the target stream length");
        stream.lastId(id);
        if (added >= 0) {
            stream.entriesAdded(added);
            stream.capGroups();
        }
        stream.deletedId(deleted.equals(StreamId.ZERO) ? stream.deletedId() : deleted);
        stream.commit();
        call.changed(KeyEvent.XSETID, 1);
        call.reply().ok();
    }

    private static void refuseSmaller(boolean isSmaller, String what, String than) {
        if (isSmaller) {
            throw new CommandException("ERR The " + what + " specified in XSETID is smaller than " + than);
        }
    }
}
