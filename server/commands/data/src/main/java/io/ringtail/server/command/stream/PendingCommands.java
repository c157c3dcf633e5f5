package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import java.util.List;

/**
 * Entries that were delivered to a consumer and are not acknowledged. Stateless; each handler is confined to the thread
 * of its call.
 */
final class PendingCommands {
    private PendingCommands() {}

    static void register(CommandTable table) {
        table.addChange("xack", -4, PendingCommands::xack)
                .flags(READS_FIRST, FAST)
                .docs("5.0.0", "O(log N) for each entry", "Acknowledges entries.", "key group id [id ...]");
        table.addRead("xpending", -3, PendingCommands::xpending)
                .docs("5.0.0", "O(log N + M), M entries", "Counts or lists the pending entries of a group.",
                        "key group [[IDLE min-idle-time] first-id last-id count [consumer]]");
        table.addChange("xclaim", -6, call -> new Claim(call).named())
                .flags(FAST)
                .docs("5.0.0", "O(log N) for each entry", "Gives pending entries to another consumer.",
                        "key group consumer min-idle-time id [id ...] [IDLE ms] [TIME"
                                + " unix-time-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID lastid]");
        table.addChange("xautoclaim", -6, call -> new Claim(call).idle())
                .flags(FAST)
                .docs("6.2.0", "O(log N) for each entry",
                        "Gives a consumer entries that have been pending for long.",
                        "key group consumer min-idle-time first-id [COUNT count] [JUSTID]");
        table.addRead("rt.xnextclaim", 4, PendingCommands::nextClaim)
                .docs("0.3.0", "O(log N)", "Tells when XREADGROUP with CLAIM will find a pending entry.",
                        "key group min-idle-time");
    }

    /** The group that arguments 1 and 2 name. */
    static ConsumerGroup group(Call call, OpenTree.Purpose purpose) {
        OpenStream stream = call.trees().stream();
        ConsumerGroup group = call.open(stream, 1, purpose) ? stream.group(call.bytes(2)) : null;
        if (group == null) {
            throw GroupCommands.noKeyOrGroup(call, 1, 2, "");
        }
        return group;
    }

    static long idleMillis(Call call, long sinceMillis) {
        return Math.max(0, call.data().nowMillis() - sinceMillis);
    }

    private static void xack(Call call) {
        OpenStream stream = call.trees().stream();
        ConsumerGroup group = call.open(stream, 1, CHANGE) ? stream.group(call.bytes(2)) : null;
        int count = 0;
        if (group != null) {
            for (StreamId id : StreamIds.between(call, 3, call.count())) {
                count += group.acknowledge(id) ? 1 : 0;
            }
            stream.commit();
        }
        call.reply().integer(count);
    }

    /** Answers as {@code PTTL} does: in milliseconds from now, or -1 for never. A blocked reader sets its alarm. */
    private static void nextClaim(Call call) {
        long leastIdleMillis = StreamRead.leastIdleMillis(call, 3);
        Pending oldest = group(call, READ).oldest(call.trees().stream());
        long millis = oldest == null ? -1 : Math.max(0, leastIdleMillis - idleMillis(call, oldest.shownMillis()));
        call.reply().integer(millis);
    }

    private static void xpending(Call call) {
        if (call.count() == 3) {
            sumUp(call.reply(), group(call, READ));
            return;
        }
        if (call.count() < 6 || call.count() > 9) {
            throw CommandException.SYNTAX;
        }
        long leastIdleMillis = call.is(3, "IDLE") ? call.integer(4) : 0;
        int at = call.is(3, "IDLE") ? 5 : 3;
        if (at + 2 >= call.count()) {
            throw CommandException.SYNTAX;
        }
        long most = Math.max(0, call.integer(at + 2));
        StreamId first = StreamIds.bound(call, at, false);
        StreamId last = StreamIds.bound(call, at + 1, true);
        byte[] consumer = at + 3 < call.count() ? call.bytes(at + 3) : null;
        List<Pending> found = group(call, READ).pendingOf(consumer, first, last).stream()
                .filter(entry -> entry.isReleased() || idleMillis(call, entry.deliveredMillis()) >= leastIdleMillis)
                .limit(most)
                .toList();
        ReplyWriter reply = call.reply();
        reply.arrayHeader(found.size());
        for (Pending entry : found) {
            reply.arrayHeader(4);
            reply.bulk(entry.id().toString());
            reply.bulk(entry.consumer());
            reply.integer(entry.isReleased() ? -1 : idleMillis(call, entry.deliveredMillis()));
            reply.integer(entry.deliveries());
        }
    }

    private static void sumUp(ReplyWriter reply, ConsumerGroup group) {
        List<Pending> all = group.pendingOf(null);
        reply.arrayHeader(4);
        reply.integer(all.size());
        if (all.isEmpty()) {
            reply.nullBulk();
            reply.nullBulk();
            reply.nullArray();
            return;
        }
        reply.bulk(all.getFirst().id().toString());
        reply.bulk(all.getLast().id().toString());
        List<byte[]> busy = group.consumers().stream()
                .map(ConsumerGroup.Reader::name)
                .filter(name -> !group.pendingOf(name).isEmpty())
                .toList();
        reply.arrayHeader(busy.size());
        for (byte[] name : busy) {
            reply.arrayHeader(2);
            reply.bulk(name);
            reply.bulk(group.pendingOf(name).size());
        }
    }
}
