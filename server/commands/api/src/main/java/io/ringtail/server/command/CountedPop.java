package io.ringtail.server.command;

import io.ringtail.cluster.collection.OpenTree;

/**
 * The arguments of {@code LMPOP}, {@code ZMPOP} and their blocking forms.
 *
 * @param endKey the argument behind the last key
 * @param fromStart whether to take from the left, or the least scores
 */
public record CountedPop(int firstKey, int endKey, boolean fromStart, long count) {
    /** @param start and {@code end} are the words that name the two ends */
    public static CountedPop parse(Call call, boolean blocks, String start, String end) {
        int firstKey = blocks ? 3 : 2;
        long keys = call.integer(firstKey - 1, 1, "ERR numkeys should be greater than 0");
        if (keys >= call.count() - firstKey) {
            throw CommandException.SYNTAX;
        }
        int endKey = firstKey + (int) keys;
        if (!call.is(endKey, start) && !call.is(endKey, end)) {
            throw CommandException.SYNTAX;
        }
        boolean isCounted = endKey + 2 < call.count() && call.is(endKey + 1, "COUNT");
        long count = isCounted ? call.integer(endKey + 2, 1, "ERR count should be greater than 0") : 1;
        if (call.count() != endKey + (isCounted ? 3 : 1)) {
            throw CommandException.SYNTAX;
        }
        if (blocks) {
            long ignored = Timeouts.ofSeconds(call.request(), 1);
        }
        return new CountedPop(firstKey, endKey, call.is(endKey, start), count);
    }

    /** Opens for a change the first of the keys {@code [first, end)} that has elements. Returns which, or -1. */
    public static int openFirstFilled(Call call, OpenTree into, int first, int end) {
        for (int index = first; index < end; index++) {
            if (call.open(into, index, OpenTree.Purpose.CHANGE) && into.size() > 0) {
                return index;
            }
            // Two nodes may have emptied it between them.
            into.commit();
        }
        return -1;
    }

    /** Opens the key to take from, and begins a reply of so many items with its name. Else answers null: returns -1. */
    public int beginReply(Call call, OpenTree into, int itemCount) {
        int key = openFirstFilled(call, into, firstKey, endKey);
        if (key < 0) {
            call.reply().nullArray();
        } else {
            call.reply().arrayHeader(itemCount);
            call.reply().bulk(call.bytes(key));
        }
        return key;
    }
}
