package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.cluster.collection.OpenTree;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Ranks;

/** Members of sorted sets by their names. Stateless; each handler is confined to the thread of its call. */
public final class SortedSetCommands {
    private SortedSetCommands() {}

    public static void register(CommandTable table) {
        table.addChange("zadd", -4, call -> zadd(call, false))
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("1.2.0", "O(log N) for each member", "Adds members or changes their scores.",
                        "key [NX|XX] [GT|LT] [CH] [INCR] score member [score member ...]");
        table.addChange("zincrby", 4, call -> zadd(call, true))
                .flags(READS_FIRST, DENYOOM, FAST)
                .docs("1.2.0", "O(log N)", "Adds to the score of a member.", "key increment member");
        table.addChange("zrem", -3, SortedSetCommands::zrem)
                .flags(READS_FIRST, FAST)
                .docs("1.2.0", "O(log N) for each member", "Removes members.", "key member [member ...]");
        table.addRead("zcard", 2, call -> call.reply().integer(open(call, 1, READ).size()))
                .flags(FAST)
                .docs("1.2.0", "O(1)", "Counts the members of a sorted set.", "key");
        table.addRead("zscore", 3, call -> replyScore(call, find(call, open(call, 1, READ), 2)))
                .flags(FAST)
                .docs("1.2.0", "O(log N)", "Answers the score of a member.", "key member");
        table.addRead("zmscore", -3, SortedSetCommands::zmscore)
                .flags(FAST)
                .docs("6.2.0", "O(log N) for each member", "Answers the scores of members.", "key member [member ...]");
        table.addRead("zrank", -3, call -> zrank(call, false))
                .flags(FAST)
                .docs("2.0.0", "O(log N)", "Counts the members before a member.", "key member [WITHSCORE]");
        table.addRead("zrevrank", -3, call -> zrank(call, true))
                .flags(FAST)
                .docs("2.0.0", "O(log N)", "Counts the members behind a member.", "key member [WITHSCORE]");
        RangeCommands.register(table);
        PickCommands.register(table);
        JoinCommand.register(table);
        table.addGroup("geo", GeoCommands::register);
        table.addGroup("geo", GeoSearch::register);
    }

    /** The sorted set that an argument names. */
    static OpenSortedSet open(Call call, int key, OpenTree.Purpose purpose) {
        OpenSortedSet set = call.trees().sortedSet();
        boolean ignored = call.open(set, key, purpose);
        return set;
    }

    /** The score of the member that an argument names; NaN if it is none. */
    static double find(Call call, OpenSortedSet set, int index) {
        Request request = call.request();
        return set.find(request.array(), request.offset(index), request.size(index));
    }

    private static void replyScore(Call call, double score) {
        if (Double.isNaN(score)) {
            call.reply().nullBulk();
        } else {
            call.reply().doubleValue(score);
        }
    }

    private static void zadd(Call call, boolean increments) {
        Adding adding = new Adding(call, increments);
        int first = 2;
        while (first < call.count() && (adding.takesCommonOption(first) || adding.takesScoreOption(first))) {
            first++;
        }
        if (first == call.count() || (call.count() - first) % 2 != 0) {
            throw CommandException.SYNTAX;
        }
        double[] scores = new double[(call.count() - first) / 2];
        adding.checkOptions(scores.length);
        for (int i = 0; i < scores.length; i++) {
            scores[i] = call.real(first + 2 * i, CommandException.NOT_A_FLOAT);
        }
        adding.run(scores, first + 1, 2);
    }

    private static void zrem(Call call) {
        OpenSortedSet set = open(call, 1, CHANGE);
        long before = set.size();
        for (int i = 2; i < call.count(); i++) {
            if (!Double.isNaN(find(call, set, i))) {
                set.removeFound();
            }
        }
        set.commit();
        if (set.size() < before) {
            call.removed(KeyEvent.ZREM, 1);
        }
        call.reply().integer(before - set.size());
    }

    private static void zmscore(Call call) {
        OpenSortedSet set = open(call, 1, READ);
        call.reply().arrayHeader(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            replyScore(call, find(call, set, i));
        }
    }

    private static void zrank(Call call, boolean backwards) {
        if (call.count() > 4) {
            throw CommandException.wrongArity(backwards ? "zrevrank" : "zrank");
        }
        boolean withScore = call.count() == 4;
        if (withScore && !call.is(3, "WITHSCORE")) {
            throw CommandException.SYNTAX;
        }
        OpenSortedSet set = open(call, 1, READ);
        double score = find(call, set, 2);
        ReplyWriter reply = call.reply();
        long rank = Double.isNaN(score) ? -1 : new Ranks(0, set.size()).at(set.rankOfFound(), backwards);
        if (rank < 0 && withScore) {
            reply.nullArray();
        } else if (rank < 0) {
            reply.nullBulk();
        } else if (withScore) {
            reply.arrayHeader(2);
            reply.integer(rank);
            reply.doubleValue(score);
        } else {
            reply.integer(rank);
        }
    }
}
