package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;

import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One {@code XCLAIM} or {@code XAUTOCLAIM}. Made for the command; confined to its thread. */
final class Claim {
    private static final int USUAL_COUNT = 100;

    /** Pending entries that are looked at for each one that is wanted. */
    private static final int LOOKED_AT_TIMES = 10;

    private static final String COUNT_ERROR = "ERR COUNT must be > 0";

    private final Call call;
    private final OpenStream stream;
    private final byte[] consumer;
    private final List<StreamId> claimed = new ArrayList<>();
    private final List<StreamId> deleted = new ArrayList<>();
    private long leastIdleMillis;
    private long deliveredMillis;
    private long deliveries = -1;
    private boolean idsOnly;
    private boolean isForced;

    Claim(Call call) {
        this.call = call;
        this.stream = call.trees().stream();
        this.consumer = GroupCommands.name(call, 3);
        this.deliveredMillis = call.data().nowMillis();
    }

    private long number(int index, String what) {
        String command = call.text(0).toUpperCase(Locale.ROOT);
        return call.integer(index, Long.MIN_VALUE, "ERR Invalid " + what + " argument for " + command);
    }

    /** {@code XCLAIM}. */
    void named() {
        ConsumerGroup group = PendingCommands.group(call, CHANGE);
        leastIdleMillis = number(4, "min-idle-time");
        int end = 5;
        while (end < call.count() && StreamIds.maybeParse(call.quoted(end), 0) != null) {
            end++;
        }
        readOptions(end, group);
        for (int i = 5; i < end; i++) {
            claim(group, StreamIds.exact(call, i));
        }
        finish(group);
    }

    private void readOptions(int first, ConsumerGroup group) {
        long nowMillis = call.data().nowMillis();
        StreamId delivered = StreamId.ZERO;
        for (int i = first; i < call.count(); i++) {
            boolean hasValue = i + 1 < call.count();
            if (call.is(i, "FORCE")) {
                isForced = true;
            } else if (call.is(i, "JUSTID")) {
                idsOnly = true;
            } else if (hasValue && call.is(i, "IDLE")) {
                deliveredMillis = nowMillis - number(++i, "IDLE option");
            } else if (hasValue && call.is(i, "TIME")) {
                deliveredMillis = number(++i, "TIME option");
            } else if (hasValue && call.is(i, "RETRYCOUNT")) {
                deliveries = number(++i, "RETRYCOUNT option");
            } else if (hasValue && call.is(i, "LASTID")) {
                delivered = StreamIds.exact(call, ++i);
            } else {
                throw new CommandException("ERR Unrecognized XCLAIM option '" + call.quoted(i) + "'");
            }
        }
        deliveredMillis = deliveredMillis < 0 ? nowMillis : Math.min(deliveredMillis, nowMillis);
        if (group.deliveredId().isBefore(delivered)) {
            group.moveTo(delivered, group.entriesRead());
        }
    }

    /** {@code XAUTOCLAIM}. */
    void idle() {
        leastIdleMillis = number(4, "min-idle-time");
        StreamId first = StreamIds.bound(call, 5, false);
        long most = USUAL_COUNT;
        for (int i = 6; i < call.count(); i++) {
            if (call.is(i, "JUSTID")) {
                idsOnly = true;
            } else if (call.is(i, "COUNT") && i + 1 < call.count()) {
                most = call.integer(++i, 1, COUNT_ERROR);
            } else {
                throw CommandException.SYNTAX;
            }
            if (most > Long.MAX_VALUE / StreamId.SIZE) {
                throw new CommandException(COUNT_ERROR);
            }
        }
        ConsumerGroup group = PendingCommands.group(call, CHANGE);
        stream.maybeTakeLongToChange(Math.min(most, group.pendingOf(null, first, StreamId.MAX).size()));
        StreamId next = claimFrom(group, first, most);
        call.reply().arrayHeader(3);
        call.reply().bulk(next.toString());
        finish(group);
        call.reply().arrayHeader(deleted.size());
        deleted.forEach(id -> call.reply().bulk(id.toString()));
    }

    /** Returns the id at which the next call goes on; 0-0 behind the last pending entry. */
    private StreamId claimFrom(ConsumerGroup group, StreamId first, long most) {
        StreamId next = first;
        for (long looks = LOOKED_AT_TIMES * most; looks > 0 && claimed.size() + deleted.size() < most; ) {
            long count = Math.min(looks, most - claimed.size() - deleted.size());
            List<Pending> pending = group.pendingOf(null, next, StreamId.MAX);
            List<StreamId> ids = pending.stream().limit(count + 1).map(Pending::id).toList();
            ids.stream().limit(count).forEach(id -> claim(group, id));
            if (ids.size() <= count) {
                return StreamId.ZERO;
            }
            next = ids.getLast();
            looks -= count;
        }
        return next;
    }

    private void claim(ConsumerGroup group, StreamId id) {
        Pending before = group.pending(id);
        if (stream.indexOf(id) < 0) {
            boolean ignored = group.acknowledge(id);
            deleted.add(id);
        } else if (before == null ? isForced : isIdle(before)) {
            long counted = before == null ? (idsOnly ? 1 : 2) : idsOnly ? before.deliveries() : before.nextDeliveries();
            group.putPending(new Pending(id, consumer, deliveredMillis, deliveries >= 0 ? deliveries : counted));
            claimed.add(id);
        }
    }

    private boolean isIdle(Pending entry) {
        return entry.isReleased() || PendingCommands.idleMillis(call, entry.deliveredMillis()) >= leastIdleMillis;
    }

    /** Answers what was claimed, and commits. */
    private void finish(ConsumerGroup group) {
        call.reply().arrayHeader(claimed.size());
        for (StreamId id : claimed) {
            if (idsOnly) {
                call.reply().bulk(id.toString());
            } else {
                StreamCommands.replyEntry(call.reply(), stream, stream.indexOf(id));
            }
        }
        GroupCommands.see(call, 1, group, consumer, !claimed.isEmpty());
        stream.commit();
    }
}
