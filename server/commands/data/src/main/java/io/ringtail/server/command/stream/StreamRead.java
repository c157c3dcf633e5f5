package io.ringtail.server.command.stream;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.BLOCKING;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.READONLY;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.ConsumerGroup.Pending;
import io.ringtail.server.collection.OpenStream;
import io.ringtail.server.collection.StreamId;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Ranks;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.Timeouts;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * One {@code XREAD} or {@code XREADGROUP}. It answers at once; see {@link Taking}. Made for the command; confined to
 * its thread.
 */
final class StreamRead {
    /** A consumer that waits in vain is noted as seen only this often, because each change wakes those that wait. */
    private static final int SEEN_INTERVAL_MILLIS = 1000;

    private final Call call;
    private ReplyWriter reply;
    private final OpenStream stream;
    private final boolean isOfGroup;
    private long most = -1;
    private boolean blocks;
    private boolean staysPending = true;

    /** How long a pending entry has to be idle to be claimed; negative without {@code CLAIM}. */
    private long claimMillis = -1;

    /** Arguments; the consumer follows the group. */
    private int groupName;

    private int firstKey;
    private int keyCount;

    static void register(CommandTable table) {
        table.add("xread", -4, call -> new StreamRead(call, false).run())
                .flags(READONLY, BLOCKING)
                .keyFinder(StreamRead::keys)
                .taking(CollectionType.STREAM, Taking.Form.READ)
                .docs("5.0.0", "O(log N + M), M entries",
                        "Reads the entries behind given ids, or waits for some.",
                        "[COUNT count] [BLOCK milliseconds] STREAMS key [key ...] id [id ...]");
        table.add("xreadgroup", -7, call -> new StreamRead(call, true).run())
                .flags(WRITE, CHANGES_COLLECTION, BLOCKING)
                .keyFinder(StreamRead::keys)
                .taking(CollectionType.STREAM, Taking.Form.READ)
                .docs("5.0.0", "O(M log N), M entries",
                        "Gives a consumer new entries or its pending ones, or waits for some.",
                        "GROUP group consumer [COUNT count] [BLOCK milliseconds] [CLAIM min-idle-time] [NOACK]"
                                + " STREAMS key [key ...] id [id ...]");
    }

    private static void keys(Request request, IntConsumer keys) {
        int first = Taking.readOption(request, "STREAMS") + 1;
        if (first > 0 && (request.count() - first) % 2 == 0) {
            IntStream.range(first, (first + request.count()) / 2).forEach(keys);
        }
    }

    private StreamRead(Call call, boolean isOfGroup) {
        this.call = call;
        this.reply = call.reply();
        this.stream = call.trees().stream();
        this.isOfGroup = isOfGroup;
    }

    private void readOptions() {
        for (int i = 1; firstKey == 0; i++) {
            int left = call.count() - i - 1;
            if (left > 0 && call.is(i, "BLOCK")) {
                blocks = Timeouts.ofMillis(call.request(), ++i) >= 0;
            } else if (left > 0 && call.is(i, "COUNT")) {
                most = call.integer(++i) > 0 ? call.integer(i) : -1;
            } else if (left > 0 && call.is(i, "STREAMS")) {
                firstKey = i + 1;
            } else if (left > 1 && isGroupOption(i, "GROUP")) {
                groupName = i + 1;
                i += 2;
            } else if (left > 0 && isGroupOption(i, "CLAIM")) {
                claimMillis = leastIdleMillis(call, ++i);
            } else if (left >= 0 && isGroupOption(i, "NOACK")) {
                staysPending = false;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        keyCount = (call.count() - firstKey) / 2;
        if (firstKey + 2 * keyCount != call.count()) {
            throw new CommandException("ERR Unbalanced '" + (isOfGroup ? "xreadgroup" : "xread") + "' list of streams:"
                    + " for each stream key an ID" + (isOfGroup ? " or '>'" : ", '+', or '$'") + " must be specified.");
        }
        if (isOfGroup && groupName == 0) {
            throw new CommandException("ERR Missing GROUP option for XREADGROUP");
        }
    }

    static long leastIdleMillis(Call call, int index) {
        long millis = call.integer(index, Long.MIN_VALUE, "ERR min-idle-time is not an integer or out of range");
        if (millis < 0) {
            throw new CommandException("ERR min-idle-time must be a positive integer");
        }
        return millis;
    }

    private boolean isGroupOption(int index, String word) {
        if (call.is(index, word) && !isOfGroup) {
            throw new CommandException(
                    "ERR The " + word + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
        return call.is(index, word);
    }

    private void run() {
        readOptions();
        ReplyWriter out = reply;
        if (keyCount > 1) {
            // How many streams are answered is known only afterwards.
            reply = out.another();
        }
        try {
            readAll(out);
        } finally {
            if (keyCount > 1) {
                reply.release();
            }
        }
    }

    private void readAll(ReplyWriter out) {
        int answered = 0;
        for (int key = firstKey; key < firstKey + keyCount; key++) {
            if (key > firstKey && call.data().bulk().isInBackground()) {
                // A stream may be named twice, and pages in a spill are not readable before this.
                call.data().bulk().endCommand();
            }
            boolean ignored = call.open(stream, key, isOfGroup ? CHANGE : READ);
            answered += (isOfGroup ? readAsConsumer(key) : read(key)) ? 1 : 0;
        }
        if (answered == 0) {
            out.nullArray();
        } else if (keyCount > 1) {
            replyHeader(out, answered);
            out.append(reply);
        }
    }

    private static void replyHeader(ReplyWriter out, int streams) {
        if (out.protocolVersion() == 3) {
            out.mapHeader(streams);
        } else {
            out.arrayHeader(streams);
        }
    }

    private void replyKey(int key) {
        if (keyCount == 1) {
            replyHeader(reply, 1);
        }
        if (reply.protocolVersion() == 2) {
            reply.arrayHeader(2);
        }
        reply.bulk(call.bytes(key));
    }

    /** Returns whether there are any. */
    private boolean replyEntries(int key, Ranks indexes) {
        if (indexes.count() > 0) {
            replyKey(key);
            StreamCommands.replyEntries(reply, stream, indexes, false);
        }
        return indexes.count() > 0;
    }

    /** Entries of one id are answered together, or a reader that goes on behind the first would miss the others. */
    private Ranks behind(StreamId id, long count) {
        Ranks some = new Ranks(stream.countThrough(id), stream.size()).limit(0, count, false);
        return some.count() == 0 ? some : new Ranks(some.from(), stream.countThrough(stream.idAt(some.to() - 1)));
    }

    private boolean read(int key) {
        return replyEntries(key, switch (call.quoted(key + keyCount)) {
            case "$" -> Ranks.NONE;
            case "+" -> new Ranks(0, stream.size()).limit(0, 1, true);
            case ">" -> throw new CommandException("ERR The > ID can be specified only when calling XREADGROUP using"
                    + " the GROUP <group> <consumer> option.");
            default -> behind(StreamIds.exact(call, key + keyCount), most);
        });
    }

    private boolean readAsConsumer(int key) {
        ConsumerGroup group = stream.group(call.bytes(groupName));
        if (group == null) {
            throw GroupCommands.noKeyOrGroup(call, key, groupName, " in XREADGROUP with GROUP option");
        }
        if (call.is(key + keyCount, "$") || call.is(key + keyCount, "+")) {
            String id = call.text(key + keyCount);
            throw new CommandException("ERR The " + id + " ID is meaningless in the context of XREADGROUP: you want to"
                    + " read the history of this consumer by specifying a proper ID, or use the > ID to get new"
                    + " messages. The " + id + " ID would just return an empty result set.");
        }
        StreamId from = call.is(key + keyCount, ">") ? StreamId.MAX : StreamIds.exact(call, key + keyCount);
        byte[] consumer = GroupCommands.name(call, groupName + 1);
        boolean wantsNew = from.equals(StreamId.MAX);
        List<Pending> claimed = claimMillis < 0 ? List.of() : claimable(group, wantsNew);
        boolean isAnswered =
                wantsNew ? deliver(key, group, consumer, claimed) : deliverAgain(key, group, consumer, from.next());
        ConsumerGroup.Reader idle = blocks && !isAnswered ? group.consumer(consumer) : null;
        if (idle == null || call.data().nowMillis() - idle.seenMillis() >= SEEN_INTERVAL_MILLIS) {
            boolean isActive = !claimed.isEmpty() || (wantsNew && isAnswered && staysPending);
            GroupCommands.see(call, key, group, consumer, isActive);
        }
        stream.commit();
        return isAnswered;
    }

    /** A consumer that reads its own pending entries claims nothing. */
    private List<Pending> claimable(ConsumerGroup group, boolean wantsNew) {
        stream.checkUpgraded("XREADGROUP with CLAIM");
        // Without a least idle time, an entry counts even if the clock of the node that delivered it is ahead.
        long throughMillis = claimMillis == 0 ? Long.MAX_VALUE : call.data().nowMillis() - claimMillis;
        return wantsNew && throughMillis >= 0
                ? group.claimable(stream, throughMillis, most < 0 ? Long.MAX_VALUE : most)
                : List.of();
    }

    /** With {@code CLAIM}, each entry has two more items: how long it was idle, and how often it was delivered. */
    private boolean replyWithClaimed(int key, List<Pending> claimed, Ranks indexes) {
        if (claimed.isEmpty() && indexes.count() == 0) {
            return false;
        }
        replyKey(key);
        reply.arrayHeader(claimed.size() + indexes.replyCount());
        for (Pending entry : claimed) {
            long idleMillis = PendingCommands.idleMillis(call, entry.shownMillis());
            replyWithHistory(stream.indexOf(entry.id()), idleMillis, entry.deliveries());
        }
        for (long index = indexes.from(); index < indexes.to(); index++) {
            replyWithHistory(index, 0, 0);
        }
        return true;
    }

    private void replyWithHistory(long index, long idleMillis, long deliveries) {
        reply.arrayHeader(4);
        StreamCommands.replyIdAndFields(reply, stream, index);
        reply.integer(idleMillis);
        reply.integer(deliveries);
    }

    private boolean deliver(int key, ConsumerGroup group, byte[] consumer, List<Pending> claimed) {
        Ranks indexes = behind(group.deliveredId(), most < 0 ? most : most - claimed.size());
        stream.maybeTakeLongToChange(call.isWoken() ? 0 : indexes.count());
        if (!(claimMillis < 0 ? replyEntries(key, indexes) : replyWithClaimed(key, claimed, indexes))) {
            return false;
        }
        for (int i = 0; i < claimed.size(); i++) {
            Pending entry = claimed.get(i);
            group.putPending(new Pending(entry.id(), consumer, call.data().nowMillis(), entry.nextDeliveries()));
        }
        if (indexes.count() == 0) {
            return true;
        }
        long read = stream.capped(group.entriesRead());
        List<StreamId> ids = LongStream.range(indexes.from(), indexes.to()).mapToObj(stream::idAt).toList();
        StreamId first = stream.firstId();
        StreamId before = group.deliveredId();
        for (StreamId id : ids) {
            boolean mayHaveMissed = before.isBefore(first) || stream.hasHoleFrom(before);
            read = read == OpenStream.UNKNOWN || mayHaveMissed ? stream.addedThrough(id) : oneMore(read);
            before = id;
            if (staysPending) {
                group.putPending(new Pending(id, consumer, call.data().nowMillis(), 1));
            }
        }
        group.moveTo(ids.getLast(), read);
        return true;
    }

    private long oneMore(long read) {
        return read < stream.entriesAdded() ? read + 1 : read;
    }

    private boolean deliverAgain(int key, ConsumerGroup group, byte[] consumer, StreamId first) {
        List<Pending> all = group.pendingOf(consumer, first, StreamId.MAX);
        long count = most < 0 ? all.size() : Math.min(most, all.size());
        stream.maybeTakeLongToChange(count);
        List<Pending> pending = all.stream().limit(count).toList();
        replyKey(key);
        reply.arrayHeader(pending.size());
        for (Pending entry : pending) {
            long index = stream.indexOf(entry.id());
            if (index < 0) {
                reply.arrayHeader(2);
                reply.bulk(entry.id().toString());
                reply.nullArray();
            } else {
                StreamCommands.replyEntry(reply, stream, index);
                group.putPending(new Pending(entry.id(), consumer, call.data().nowMillis(), entry.nextDeliveries()));
            }
        }
        return true;
    }
}
