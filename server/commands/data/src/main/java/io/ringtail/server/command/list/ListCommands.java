package io.ringtail.server.command.list;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.engine.record.ValuePart;
import io.ringtail.engine.tree.Tree;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Ranks;
import java.util.stream.LongStream;

/** Lists filled, read and changed in the middle. Stateless; each handler is confined to the thread of its call. */
public final class ListCommands {
    /** Elements that are compared in a few milliseconds. */
    private static final int LOOKED_AT_SOON_MAX = 1 << 15;

    private static final CommandException RANK_ZERO = new CommandException("ERR RANK can't be zero: use 1 to start from"
            + " the first match, 2 from the second ... or use negative to start from the end of the list");

    private ListCommands() {}

    public static void register(CommandTable table) {
        table.addChange("lpush", -3, call -> push(call, true, true))
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("1.0.0", "O(1) for each element", "Adds elements at the head of a list.",
                        "key element [element ...]");
        table.addChange("rpush", -3, call -> push(call, false, true))
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("1.0.0", "O(1) for each element", "Adds elements at the tail of a list.",
                        "key element [element ...]");
        table.addChange("lpushx", -3, call -> push(call, true, false))
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("2.2.0", "O(1) for each element", "Adds elements at the head of a list that exists.",
                        "key element [element ...]");
        table.addChange("rpushx", -3, call -> push(call, false, false))
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("2.2.0", "O(1) for each element", "Adds elements at the tail of a list that exists.",
                        "key element [element ...]");
        table.addRead("llen", 2, ListCommands::llen)
                .flags(FAST)
                .docs("1.0.0", "O(1)", "Counts the elements of a list.", "key");
        table.addRead("lrange", 4, ListCommands::lrange)
                .docs("1.0.0", "O(log N + M), M elements answered", "Answers a stretch of a list.", "key start stop");
        table.addRead("lindex", 3, ListCommands::lindex)
                .docs("1.0.0", "O(log N)", "Answers the element at an index.", "key index");
        table.addRead("lpos", -3, ListCommands::lpos)
                .docs("6.0.6", "O(N)", "Finds where an element stands.",
                        "key element [RANK rank] [COUNT num-matches] [MAXLEN len]");
        table.addChange("lset", 4, ListCommands::lset)
                .flags(READS_FIRST, DENYOOM)
                .docs("1.0.0", "O(log N)", "Replaces the element at an index.", "key index element");
        table.addChange("linsert", 5, ListCommands::linsert)
                .flags(READS_FIRST, DENYOOM)
                .docs("2.2.0", "O(N)", "Inserts an element beside another.", "key <BEFORE|AFTER> pivot element");
        table.addChange("lrem", 4, ListCommands::lrem)
                .flags(READS_FIRST, MAY_TAKE_LONG)
                .docs("1.0.0", "O(N)", "Removes the elements that equal a given one.", "key count element");
        table.addChange("ltrim", 4, ListCommands::ltrim)
                .flags(READS_FIRST, MAY_TAKE_LONG)
                .docs("1.0.0", "O(log N + M), M elements removed", "Keeps only a stretch of a list.", "key start stop");
        ListPopCommands.register(table);
        table.addGroup("generic", SortCommand::register);
    }

    static void reply(Call call, Tree element) {
        call.reply().bulk(element.valueArray(), element.valueOffset(), element.valueSize());
    }

    private static OpenList open(Call call, OpenTree.Purpose purpose) {
        OpenList list = call.trees().list();
        boolean ignored = call.open(list, 1, purpose);
        return list;
    }

    private static void push(Call call, boolean left, boolean creates) {
        OpenList list = open(call, CHANGE);
        if (creates || list.size() > 0) {
            Request request = call.request();
            for (int i = 2; i < request.count(); i++) {
                list.push(left, request.array(), request.offset(i), request.size(i));
            }
            list.commit();
            call.changed(left ? KeyEvent.LPUSH : KeyEvent.RPUSH, 1);
        }
        call.reply().integer(list.size());
    }

    private static void llen(Call call) {
        call.reply().integer(open(call, READ).size());
    }

    private static void lrange(Call call) {
        Ranks ranks = Ranks.ofIndexes(call.integer(2), call.integer(3), open(call, READ).size());
        OpenList list = call.trees().list();
        call.reply().arrayHeader(ranks.replyCount());
        for (long index = ranks.from(); index < ranks.to(); index++) {
            reply(call, list.at(index));
        }
    }

    /** The index that argument 2 names; negative if the list has none such. */
    private static long index(Call call, OpenList list) {
        long index = call.integer(2);
        return index < 0 ? index + list.size() : index < list.size() ? index : -1;
    }

    private static void lindex(Call call) {
        OpenList list = open(call, READ);
        long index = list.size() == 0 ? -1 : index(call, list);
        if (index < 0) {
            call.reply().nullBulk();
        } else {
            reply(call, list.at(index));
        }
    }

    private static void lset(Call call) {
        OpenList list = open(call, CHANGE);
        if (list.size() == 0) {
            throw CommandException.NO_SUCH_KEY;
        }
        long index = index(call, list);
        if (index < 0) {
            throw new CommandException("ERR index out of range");
        }
        list.at(index).replace(call.request().array(), call.request().offset(3), call.request().size(3));
        list.commit();
        call.changed(KeyEvent.LSET, 1);
        call.reply().ok();
    }

    /** The indexes at which a value stands, from one end on, among so many elements. Found as they are asked for. */
    private static LongStream matches(OpenList list, byte[] value, boolean backwards, long lookedAtMax) {
        long step = backwards ? -1 : 1;
        long first = backwards ? list.size() - 1 : 0;
        long end = first + step * Math.min(list.size(), lookedAtMax);
        return LongStream.iterate(
                list.find(value, first, end), index -> index != end, index -> list.find(value, index + step, end));
    }

    /** The amount of a count of which 0 means no limit. */
    private static long most(long count) {
        return count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
    }

    private static void lpos(Call call) {
        long rank = 1;
        long count = -1;
        long lookedAtMax = 0;
        for (int i = 3; i < call.count(); i += 2) {
            boolean hasValue = i + 1 < call.count();
            if (hasValue && call.is(i, "RANK")) {
                rank = call.integer(i + 1);
                if (rank == 0 || rank == Long.MIN_VALUE) {
                    throw rank == 0 ? RANK_ZERO : CommandException.NOT_NEGATABLE;
                }
            } else if (hasValue && call.is(i, "COUNT")) {
                count = call.integer(i + 1, 0, "ERR COUNT can't be negative");
            } else if (hasValue && call.is(i, "MAXLEN")) {
                lookedAtMax = call.integer(i + 1, 0, "ERR MAXLEN can't be negative");
            } else {
                throw CommandException.SYNTAX;
            }
        }
        LongStream matches = matches(open(call, READ), call.bytes(2), rank < 0, most(lookedAtMax));
        long[] found = matches.skip(Math.abs(rank) - 1).limit(most(count)).toArray();
        if (count >= 0) {
            call.reply().arrayHeader(found.length);
        } else if (found.length == 0) {
            call.reply().nullBulk();
        }
        LongStream.of(found).forEach(call.reply()::integer);
    }

    private static void linsert(Call call) {
        if (!call.is(2, "BEFORE") && !call.is(2, "AFTER")) {
            throw CommandException.SYNTAX;
        }
        OpenList list = open(call, CHANGE);
        long pivot = matches(list, call.bytes(3), false, list.size()).findFirst().orElse(-1);
        if (pivot >= 0) {
            list.insert(call.is(2, "AFTER") ? pivot + 1 : pivot, call.bytes(4));
            list.commit();
            call.changed(KeyEvent.LINSERT, 1);
        }
        call.reply().integer(pivot < 0 && list.size() > 0 ? -1 : list.size());
    }

    private static void lrem(Call call) {
        long count = call.integer(2);
        OpenList list = open(call, CHANGE);
        long[] found = matches(list, call.bytes(3), count < 0, LOOKED_AT_SOON_MAX).limit(most(count)).toArray();
        if (found.length < most(count) && list.size() > LOOKED_AT_SOON_MAX) {
            list.maybeTakeLong(list.size());
            found = matches(list, call.bytes(3), count < 0, list.size()).limit(most(count)).toArray();
        }
        list.maybeTakeLong(found.length);
        for (int i = 0; i < found.length; i++) {
            list.at(count < 0 ? found[i] : found[i] - i).remove();
        }
        list.commit();
        if (found.length > 0) {
            call.removed(KeyEvent.LREM, 1);
        }
        call.reply().integer(found.length);
    }

    private static void ltrim(Call call) {
        Ranks kept = Ranks.ofIndexes(call.integer(2), call.integer(3), open(call, CHANGE).size());
        OpenList list = call.trees().list();
        if (list.isBetterReplacedBy(kept.count())) {
            replaceByPart(call, list, kept);
            call.changed(KeyEvent.LTRIM, 1);
        } else if (list.replacesAnything()) {
            list.remove(kept.to(), list.size());
            list.remove(0, kept.from());
            list.commit();
            call.removed(KeyEvent.LTRIM, 1);
        }
        call.reply().ok();
    }

    /** The old pages are void then, as after {@code DEL}. */
    private static void replaceByPart(Call call, OpenList list, Ranks kept) {
        boolean ignored = call.data().read(call.key(1), call.record(), ValuePart.NONE);
        long endMillis = call.record().expireAtMillis();
        OpenList made = call.otherTrees().list();
        ignored = call.open(made, 1, REPLACE);
        made.copy(list, kept.from(), kept.to());
        made.commit();
        if (endMillis != 0) {
            call.data().expire(call.key(1), endMillis);
        }
    }
}
