package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.cluster.collection.OpenTree.Purpose.READ;
import static io.ringtail.server.command.CommandFlag.BLOCKING;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CountedPop;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.RandomElements;
import io.ringtail.server.command.Ranks;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.Timeouts;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

/**
 * Members taken from the ends of sorted sets, or chosen at random. The handlers of blocking commands answer at once;
 * see {@link Taking}. Stateless; each handler is confined to the thread of its call.
 */
final class PickCommands {
    private PickCommands() {}

    static void register(CommandTable table) {
        table.addChange("zpopmin", -2, call -> pop(call, true))
                .flags(READS_FIRST, FAST)
                .docs("5.0.0", "O(M log N), M members", "Takes the members with the least scores.", "key [count]");
        table.addChange("bzpopmin", -3, call -> popFirst(call, true))
                .flags(BLOCKING, FAST)
                .keys(1, -2, 1)
                .taking(CollectionType.SORTED_SET, Taking.Form.POP)
                .docs("5.0.0", "O(log N)", "Takes the member with the least score, or waits for one.",
                        "key [key ...] timeout");
        table.addChange("zpopmax", -2, call -> pop(call, false))
                .flags(READS_FIRST, FAST)
                .docs("5.0.0", "O(M log N), M members", "Takes the members with the greatest scores.", "key [count]");
        table.addChange("bzpopmax", -3, call -> popFirst(call, false))
                .flags(BLOCKING, FAST)
                .keys(1, -2, 1)
                .taking(CollectionType.SORTED_SET, Taking.Form.POP)
                .docs("5.0.0", "O(log N)", "Takes the member with the greatest score, or waits for one.",
                        "key [key ...] timeout");
        table.add("zmpop", -4, call -> popCounted(call, false))
                .flags(WRITE, CHANGES_COLLECTION)
                .keyFinder(KeyPositions.countedAt(1))
                .taking(CollectionType.SORTED_SET, Taking.Form.COUNTED_POP)
                .docs("7.0.0", "O(M log N), M members",
                        "Takes members from the first sorted set that has some.",
                        "numkeys key [key ...] <MIN|MAX> [COUNT count]");
        table.add("bzmpop", -5, call -> popCounted(call, true))
                .flags(WRITE, CHANGES_COLLECTION, BLOCKING)
                .keyFinder(KeyPositions.countedAt(2))
                .taking(CollectionType.SORTED_SET, Taking.Form.COUNTED_POP)
                .docs("7.0.0", "O(M log N), M members", "As ZMPOP, or waits for members.",
                        "timeout numkeys key [key ...] <MIN|MAX> [COUNT count]");
        table.addRead("zrandmember", -2, PickCommands::zrandmember)
                .docs("6.2.0", "O(M log N), M members", "Answers random members.", "key [count [WITHSCORES]]");
    }

    private static void pop(Call call, boolean least) {
        if (call.count() > 3) {
            throw CommandException.SYNTAX;
        }
        long count = call.count() == 3 ? call.integer(2, 0, "ERR value is out of range, must be positive") : 1;
        OpenSortedSet set = SortedSetCommands.open(call, 1, CHANGE);
        Listing listing = call.count() == 3 ? Listing.of(call.reply(), true) : Listing.FLAT;
        listing.begin(call.reply(), new Ranks(0, Math.min(count, set.size())).replyCount());
        take(call, 1, least, count, listing);
    }

    private static void popFirst(Call call, boolean least) {
        long ignored = Timeouts.ofSeconds(call.request(), call.count() - 1);
        int key = new CountedPop(1, call.count() - 1, least, 1).beginReply(call, call.trees().sortedSet(), 3);
        if (key >= 0) {
            take(call, key, least, 1, Listing.FLAT);
        }
    }

    private static void popCounted(Call call, boolean blocks) {
        CountedPop pop = CountedPop.parse(call, blocks, "MIN", "MAX");
        OpenSortedSet set = call.trees().sortedSet();
        int key = pop.beginReply(call, set, 2);
        if (key >= 0) {
            Listing.PAIRS.begin(call.reply(), new Ranks(0, Math.min(pop.count(), set.size())).replyCount());
            take(call, key, pop.fromStart(), pop.count(), Listing.PAIRS);
        }
    }

    /** Takes from the open set. */
    private static void take(Call call, int key, boolean least, long count, Listing listing) {
        OpenSortedSet set = call.trees().sortedSet();
        Ranks ranks = new Ranks(0, set.size()).limit(0, count, !least);
        listing.addAll(call.reply(), set, ranks, !least);
        set.remove(ranks.from(), ranks.to());
        set.commit();
        if (ranks.count() > 0) {
            call.removed(least ? KeyEvent.ZPOPMIN : KeyEvent.ZPOPMAX, key);
        }
    }

    private static void zrandmember(Call call) {
        long wanted = call.count() > 2 ? call.integer(2) : 1;
        boolean withScores = call.count() == 4 && call.is(3, "WITHSCORES");
        if (wanted == Long.MIN_VALUE || (call.count() > 3 && !withScores)) {
            throw wanted == Long.MIN_VALUE ? CommandException.NOT_NEGATABLE : CommandException.SYNTAX;
        }
        if (withScores && Math.abs(wanted) > Long.MAX_VALUE / 2) {
            throw new CommandException("ERR value is out of range");
        }
        OpenSortedSet set = SortedSetCommands.open(call, 1, READ);
        long count = set.size() == 0 ? 0 : wanted < 0 ? -wanted : Math.min(wanted, set.size());
        RandomElements.checkRepeated(count, "members");
        Listing listing = Listing.of(call.reply(), withScores);
        if (call.count() > 2) {
            listing.begin(call.reply(), (int) count);
        } else if (count == 0) {
            call.reply().nullBulk();
        }
        randomRanks(set.size(), count, wanted < 0).forEach(rank -> listing.add(call.reply(), set.at(rank)));
    }

    private static LongStream randomRanks(long size, long count, boolean mayRepeat) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        if (count == 0 || (!mayRepeat && 16 * count > size)) {
            // Each rank is taken with the chance of what is still wanted among what is left.
            long[] wanted = {count};
            return LongStream.range(0, count == 0 ? 0 : size)
                    .filter(rank -> random.nextLong(size - rank) < wanted[0] && wanted[0]-- > 0);
        }
        return (mayRepeat ? random.longs(0, size) : random.longs(0, size).distinct()).limit(count);
    }
}
