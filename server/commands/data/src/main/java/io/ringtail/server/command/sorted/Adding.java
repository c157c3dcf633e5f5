package io.ringtail.server.command.sorted;

import static io.ringtail.cluster.collection.OpenTree.Purpose.CHANGE;

import io.ringtail.server.collection.OpenSortedSet;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.KeyEvent;

/** One {@code ZADD}, {@code ZINCRBY} or {@code GEOADD}, with its options. Confined to the thread of its call. */
final class Adding {
    private final Call call;
    private boolean increments;
    private boolean onlyNew;
    private boolean onlyOld;
    private boolean onlyGreater;
    private boolean onlyLess;
    private boolean countsChanged;
    private int changed;

    Adding(Call call, boolean increments) {
        this.call = call;
        this.increments = increments;
    }

    boolean takesCommonOption(int index) {
        if (call.is(index, "NX")) {
            onlyNew = true;
        } else if (call.is(index, "XX")) {
            onlyOld = true;
        } else if (call.is(index, "CH")) {
            countsChanged = true;
        } else {
            return false;
        }
        return true;
    }

    boolean takesScoreOption(int index) {
        if (call.is(index, "GT")) {
            onlyGreater = true;
        } else if (call.is(index, "LT")) {
            onlyLess = true;
        } else if (call.is(index, "INCR")) {
            increments = true;
        } else {
            return false;
        }
        return true;
    }

    boolean excludesAll() {
        return onlyNew && onlyOld;
    }

    void checkOptions(int members) {
        if (excludesAll()) {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        }
        if ((onlyGreater && onlyLess) || (onlyNew && (onlyGreater || onlyLess))) {
            throw new CommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (increments && members > 1) {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
    }

    /** Adds the members at the arguments {@code first}, {@code first + step} and so on, and answers. */
    void run(double[] scores, int first, int step) {
        OpenSortedSet set = SortedSetCommands.open(call, 1, CHANGE);
        long before = set.size();
        double last = Double.NaN;
        for (int i = 0; i < scores.length; i++) {
            last = add(set, first + i * step, scores[i]);
        }
        set.commit();
        if (changed > 0) {
            call.changed(increments ? KeyEvent.ZINCR : KeyEvent.ZADD, 1);
        }
        if (!increments) {
            call.reply().integer(countsChanged ? changed : set.size() - before);
        } else if (Double.isNaN(last)) {
            call.reply().nullBulk();
        } else {
            call.reply().doubleValue(last);
        }
    }

    /** Returns the member's score; NaN if an option has left the member alone. */
    private double add(OpenSortedSet set, int member, double given) {
        Call.checkSize("member", call.request().size(member), OpenSortedSet.MEMBER_SIZE_MAX);
        double old = SortedSetCommands.find(call, set, member);
        if (Double.isNaN(old) ? onlyOld : onlyNew) {
            return Double.NaN;
        }
        double score = increments && !Double.isNaN(old) ? old + given : given;
        if (Double.isNaN(score)) {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }
        if ((onlyGreater && score <= old) || (onlyLess && score >= old)) {
            return Double.NaN;
        }
        if (score != old) {
            changed++;
            if (increments && !call.data().isAlone()) {
                set.addToFound(given);
            } else {
                set.setFound(score);
            }
        } else if (!increments && !call.data().isChangedAlone()) {
            // Without a leader it is written again, so that it outlives a concurrent removal.
            set.setFound(score);
        }
        return score;
    }
}
