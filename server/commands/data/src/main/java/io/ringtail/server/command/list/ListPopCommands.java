package io.ringtail.server.command.list;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;
import static io.ringtail.server.command.CommandFlag.BLOCKING;
import static io.ringtail.server.command.CommandFlag.CHANGES_COLLECTION;
import static io.ringtail.server.command.CommandFlag.DENYOOM;
import static io.ringtail.server.command.CommandFlag.FAST;
import static io.ringtail.server.command.CommandFlag.READS_FIRST;
import static io.ringtail.server.command.CommandFlag.WRITE;

import io.ringtail.engine.record.CollectionType;
import io.ringtail.engine.tree.Tree;
import io.ringtail.server.collection.OpenList;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandTable;
import io.ringtail.server.command.CountedPop;
import io.ringtail.server.command.KeyEvent;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.Ranks;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.Timeouts;

/**
 * Elements taken from the ends of lists. The handlers of blocking commands answer at once; see {@link Taking}.
 * Stateless; each handler is confined to the thread of its call.
 */
final class ListPopCommands {
    private ListPopCommands() {}

    static void register(CommandTable table) {
        table.addChange("lpop", -2, call -> pop(call, true))
                .flags(READS_FIRST, FAST)
                .docs("1.0.0", "O(log N + M), M elements taken", "Takes elements from the head of a list.",
                        "key [count]");
        table.addChange("blpop", -3, call -> popFirst(call, true))
                .flags(BLOCKING)
                .keys(1, -2, 1)
                .taking(CollectionType.LIST, Taking.Form.POP)
                .docs("2.0.0", "O(K), K keys",
                        "Takes the head of the first list that has one, or waits for it.", "key [key ...] timeout");
        table.addChange("rpop", -2, call -> pop(call, false))
                .flags(READS_FIRST, FAST)
                .docs("1.0.0", "O(log N + M), M elements taken", "Takes elements from the tail of a list.",
                        "key [count]");
        table.addChange("brpop", -3, call -> popFirst(call, false))
                .flags(BLOCKING)
                .keys(1, -2, 1)
                .taking(CollectionType.LIST, Taking.Form.POP)
                .docs("2.0.0", "O(K), K keys",
                        "Takes the tail of the first list that has one, or waits for it.", "key [key ...] timeout");
        table.add("lmpop", -4, call -> popCounted(call, false))
                .flags(WRITE, CHANGES_COLLECTION)
                .keyFinder(KeyPositions.countedAt(1))
                .taking(CollectionType.LIST, Taking.Form.COUNTED_POP)
                .docs("7.0.0", "O(K + M), K keys, M elements",
                        "Takes elements from the first list that has some.",
                        "numkeys key [key ...] <LEFT|RIGHT> [COUNT count]");
        table.add("blmpop", -5, call -> popCounted(call, true))
                .flags(WRITE, CHANGES_COLLECTION, BLOCKING)
                .keyFinder(KeyPositions.countedAt(2))
                .taking(CollectionType.LIST, Taking.Form.COUNTED_POP)
                .docs("7.0.0", "O(K + M), K keys, M elements", "As LMPOP, or waits for elements.",
                        "timeout numkeys key [key ...] <LEFT|RIGHT> [COUNT count]");
        table.addChange("lmove", 5, call -> move(call, isLeft(call, 3), isLeft(call, 4), false))
                .flags(DENYOOM)
                .keys(1, 2, 1)
                .taking(CollectionType.LIST, Taking.Form.MOVE)
                .docs("6.2.0", "O(log N)", "Moves an element from an end of one list to an end of another.",
                        "source destination <LEFT|RIGHT> <LEFT|RIGHT>");
        table.addChange("blmove", 6, call -> move(call, isLeft(call, 3), isLeft(call, 4), true))
                .flags(DENYOOM, BLOCKING)
                .keys(1, 2, 1)
                .taking(CollectionType.LIST, Taking.Form.MOVE)
                .docs("6.2.0", "O(log N)", "As LMOVE, or waits for an element.",
                        "source destination <LEFT|RIGHT> <LEFT|RIGHT> timeout");
        table.addChange("rpoplpush", 3, call -> move(call, false, true, false))
                .flags(DENYOOM)
                .keys(1, 2, 1)
                .taking(CollectionType.LIST, Taking.Form.MOVE)
                .docs("1.2.0", "O(log N)", "Moves the tail of one list to the head of another.", "source destination");
        table.addChange("brpoplpush", 4, call -> move(call, false, true, true))
                .flags(DENYOOM, BLOCKING)
                .keys(1, 2, 1)
                .taking(CollectionType.LIST, Taking.Form.MOVE)
                .docs("2.2.0", "O(log N)", "As RPOPLPUSH, or waits for an element.", "source destination timeout");
    }

    private static boolean isLeft(Call call, int index) {
        if (!call.is(index, "LEFT") && !call.is(index, "RIGHT")) {
            throw CommandException.SYNTAX;
        }
        return call.is(index, "LEFT");
    }

    private static void pop(Call call, boolean left) {
        if (call.count() > 3) {
            throw CommandException.wrongArity(left ? "lpop" : "rpop");
        }
        long count = call.count() == 3 ? call.integer(2, 0, "ERR value is out of range, must be positive") : -1;
        if (CountedPop.openFirstFilled(call, call.trees().list(), 1, 2) > 0) {
            take(call, 1, left, count);
        } else if (count < 0) {
            call.reply().nullBulk();
        } else {
            call.reply().nullArray();
        }
    }

    private static void popFirst(Call call, boolean left) {
        long ignored = Timeouts.ofSeconds(call.request(), call.count() - 1);
        takeWithKey(call, new CountedPop(1, call.count() - 1, left, -1));
    }

    private static void popCounted(Call call, boolean blocks) {
        takeWithKey(call, CountedPop.parse(call, blocks, "LEFT", "RIGHT"));
    }

    private static void takeWithKey(Call call, CountedPop pop) {
        int key = pop.beginReply(call, call.trees().list(), 2);
        if (key >= 0) {
            take(call, key, pop.fromStart(), pop.count());
        }
    }

    /** Takes from the open list. A negative count is one element, which is not answered as an array. */
    private static void take(Call call, int key, boolean left, long count) {
        OpenList list = call.trees().list();
        int taken = count < 0 ? 1 : new Ranks(0, Math.min(count, list.size())).replyCount();
        list.maybeTakeLongToChange(call.isWoken() ? 0 : taken);
        if (count >= 0) {
            call.reply().arrayHeader(taken);
        }
        for (int i = 0; i < taken; i++) {
            Tree end = list.end(left);
            ListCommands.reply(call, end);
            end.remove();
        }
        list.commit();
        if (taken > 0) {
            call.removed(left ? KeyEvent.LPOP : KeyEvent.RPOP, key);
        }
    }

    private static void move(Call call, boolean fromLeft, boolean toLeft, boolean blocks) {
        if (blocks) {
            long ignored = Timeouts.ofSeconds(call.request(), call.count() - 1);
        }
        OpenList source = call.trees().list();
        if (CountedPop.openFirstFilled(call, source, 1, 2) < 0) {
            call.reply().nullBulk();
            return;
        }
        byte[] element = source.end(fromLeft).value();
        source.end(fromLeft).remove();
        OpenList destination = source;
        if (!call.equal(2, call.bytes(1))) {
            destination = call.otherTrees().list();
            boolean ignored = call.open(destination, 2, CHANGE);
        }
        destination.push(toLeft, element, 0, element.length);
        // Replicas get the records in this order, so the element is never in neither list.
        destination.commit();
        source.commit();
        call.changed(toLeft ? KeyEvent.LPUSH : KeyEvent.RPUSH, 2);
        call.removed(fromLeft ? KeyEvent.LPOP : KeyEvent.RPOP, 1);
        call.reply().bulk(element);
    }
}
