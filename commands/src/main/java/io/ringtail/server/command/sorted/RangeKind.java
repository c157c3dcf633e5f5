package io.ringtail.server.command.sorted;

import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.Doubles;
import io.ringtail.server.command.Ranks;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The ways in which two arguments name a stretch of a sorted set. */
enum RangeKind {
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
