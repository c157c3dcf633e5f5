package io.ringtail.server.command;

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
}
