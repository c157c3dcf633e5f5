package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.cluster.collection.OpenTree.Purpose.REPLACE;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.MAY_TAKE_LONG;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;

import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.Doubles;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.Ranks;
import io.ringtail.server.command.ScratchMemory;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Stretches of sorted sets. Stateless; each handler is confined to the thread of its call. */
final class RangeCommands {
    private RangeCommands() {}

    static void register(CommandTable table) {
        table.addRead("zrange", -4, call -> list(call, null, false))
                .docs("1.2.0", "O(log N + M), M members", "Lists members by rank, by score or by text.",
                        "key start stop [BYSCORE|BYLEX] [REV] [LIMIT offset count] [WITHSCORES]");
        table.addRead("zrevrange", -4, call -> list(call, RangeKind.RANK, true))
                .docs("1.2.0", "O(log N + M), M members", "Lists members by rank, backwards.",
                        "key start stop [WITHSCORES]");
        table.addRead("zrangebyscore", -4, call -> list(call, RangeKind.SCORE, false))
                .docs("1.0.5", "O(log N + M), M members", "Lists members by score.",
                        "key min max [WITHSCORES] [LIMIT offset count]");
        table.addRead("zrevrangebyscore", -4, call -> list(call, RangeKind.SCORE, true))
                .docs("2.2.0", "O(log N + M), M members", "Lists members by score, backwards.",
                        "key max min [WITHSCORES] [LIMIT offset count]");
        table.addRead("zrangebylex", -4, call -> list(call, RangeKind.TEXT, false))
                .docs("2.8.9", "O(log N + M), M members", "Lists members by text.", "key min max [LIMIT offset count]");
        table.addRead("zrevrangebylex", -4, call -> list(call, RangeKind.TEXT, true))
                .docs("2.8.9", "O(log N + M), M members", "Lists members by text, backwards.",
                        "key max min [LIMIT offset count]");
        table.addStore("zrangestore", -5, RangeCommands::store)
                .keys(1, 2, 1)
                .docs("6.2.0", "O(M log N), M members", "Stores what ZRANGE would list.",
                        "destination source min max [BYSCORE|BYLEX] [REV] [LIMIT offset count]");
        table.addRead("zcount", 4, call -> count(call, RangeKind.SCORE))
                .flags(FAST)
                .docs("2.0.0", "O(log N)", "Counts the members between two scores.", "key min max");
        table.addRead("zlexcount", 4, call -> count(call, RangeKind.TEXT))
                .flags(FAST)
                .docs("2.8.9", "O(log N)", "Counts the members between two texts.", "key min max");
        table.addChange("zremrangebyrank", 4, call -> remove(call, RangeKind.RANK, KeyEvent.ZREMRANGEBYRANK))
                .flags(READS_FIRST, MAY_TAKE_LONG)
                .docs("2.0.0", "O(M log N), M members", "Removes members by rank.", "key start stop");
        table.addChange("zremrangebyscore", 4, call -> remove(call, RangeKind.SCORE, KeyEvent.ZREMRANGEBYSCORE))
                .flags(READS_FIRST, MAY_TAKE_LONG)
                .docs("1.2.0", "O(M log N), M members", "Removes members by score.", "key min max");
        table.addChange("zremrangebylex", 4, call -> remove(call, RangeKind.TEXT, KeyEvent.ZREMRANGEBYLEX))
                .flags(READS_FIRST, MAY_TAKE_LONG)
                .docs("2.8.9", "O(M log N), M members", "Removes members by text.", "key min max");
    }

    private record Stretch(OpenSortedSet set, Ranks ranks, boolean backwards, boolean withScores) {}

    /**
     * @param key the argument that names the set; the range and the options follow it
     * @param given null if the options choose kind and direction
     */
    private static Stretch find(Call call, int key, @Nullable RangeKind given, boolean isGivenBackwards) {
        RangeKind kind = given == null ? RangeKind.RANK : given;
        boolean backwards = isGivenBackwards;
        boolean withScores = false;
        long skipped = 0;
        long most = -1;
        for (int i = key + 3; i < call.count(); i++) {
            if (key == 1 && call.is(i, "WITHSCORES")) {
                withScores = true;
            } else if (call.is(i, "LIMIT") && i + 2 < call.count()) {
                skipped = call.integer(++i);
                most = call.integer(++i);
            } else if (given == null && !backwards && call.is(i, "REV")) {
                backwards = true;
            } else if (given == null && kind == RangeKind.RANK && (call.is(i, "BYSCORE") || call.is(i, "BYLEX"))) {
                kind = call.is(i, "BYSCORE") ? RangeKind.SCORE : RangeKind.TEXT;
            } else {
                throw CommandException.SYNTAX;
            }
        }
        if (most != -1 && kind == RangeKind.RANK) {
            throw new CommandException(
                    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
        }
        if (withScores && kind == RangeKind.TEXT) {
            throw new CommandException("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        Function<OpenSortedSet, Ranks> range = kind.parse(call, key + 1, backwards);
        OpenSortedSet set = SortedSetCommands.open(call, key, READ);
        Ranks ranks = range.apply(set).limit(kind == RangeKind.RANK ? 0 : skipped, most, backwards);
        return new Stretch(set, ranks, backwards, withScores);
    }

    private static void list(Call call, @Nullable RangeKind kind, boolean backwards) {
        Stretch stretch = find(call, 1, kind, backwards);
        Listing listing = Listing.of(call.reply(), stretch.withScores);
        listing.begin(call.reply(), stretch.ranks.replyCount());
        listing.addAll(call.reply(), stretch.set, stretch.ranks, stretch.backwards);
    }

    private static void store(Call call) {
        Stretch stretch = find(call, 2, null, false);
        OpenSortedSet made = call.otherTrees().sortedSet();
        boolean ignored = call.open(made, 1, REPLACE);
        made.maybeTakeLong(stretch.ranks.count());
        ScratchMemory memory = new ScratchMemory(call);
        try (OpenSortedSet.Loader loader = made.load()) {
            for (long rank = stretch.ranks.from(); rank < stretch.ranks.to(); rank++) {
                byte[] member = memory.store(stretch.set.at(rank).member());
                loader.add(member, 0, member.length, stretch.set.score());
            }
            loader.finish();
        }
        call.store(made, 1, KeyEvent.ZRANGESTORE);
    }

    private static void count(Call call, RangeKind kind) {
        call.reply().integer(kind.parse(call, 2, false).apply(SortedSetCommands.open(call, 1, READ)).count());
    }

    private static void remove(Call call, RangeKind kind, KeyEvent event) {
        Ranks ranks = kind.parse(call, 2, false).apply(SortedSetCommands.open(call, 1, CHANGE));
        OpenSortedSet set = call.trees().sortedSet();
        set.remove(ranks.from(), ranks.to());
        set.commit();
        if (ranks.count() > 0) {
            call.removed(event, 1);
        }
        call.reply().integer(ranks.count());
    }

    /** The ways in which two arguments name a stretch of a sorted set. */
    private enum RangeKind {
        RANK,
        SCORE,
        TEXT;

        /**
         * Checks the arguments, and returns what finds their stretch in a set.
         *
         * @param backwards whether the first of the two names the end with the greater scores
         */
        Function<OpenSortedSet, Ranks> parse(Call call, int first, boolean backwards) {
            if (this == RANK) {
                long start = call.integer(first);
                long stop = call.integer(first + 1);
                return set -> {
                    Ranks ranks = Ranks.ofIndexes(start, stop, set.size());
                    return backwards ? new Ranks(set.size() - ranks.to(), set.size() - ranks.from()) : ranks;
                };
            }
            ToLongFunction<OpenSortedSet> from = bound(call.bytes(backwards ? first + 1 : first), false);
            ToLongFunction<OpenSortedSet> to = bound(call.bytes(backwards ? first : first + 1), true);
            return set -> new Ranks(from.applyAsLong(set), to.applyAsLong(set));
        }

        private ToLongFunction<OpenSortedSet> bound(byte[] text, boolean isUpper) {
            int sign = text.length == 0 ? 0 : text[0];
            boolean orEqual = isUpper != (sign == '(');
            if (this == SCORE) {
                int offset = sign == '(' ? 1 : 0;
                double score = Doubles.parseLeniently(text, offset, text.length - offset);
                if (Double.isNaN(score)) {
                    throw new CommandException("ERR min or max is not a float");
                }
                return set -> set.countBelow(score, orEqual);
            }
            if (sign == '(' || sign == '[') {
                return set -> set.countBefore(Arrays.copyOfRange(text, 1, text.length), orEqual);
            }
            if (text.length == 1 && (sign == '-' || sign == '+')) {
                return set -> sign == '-' ? 0 : set.size();
            }
            throw new CommandException("ERR min or max not valid string range item");
        }
    }
}
