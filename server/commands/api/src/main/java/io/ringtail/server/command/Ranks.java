package io.ringtail.server.command;

/** The ranks {@code [from, to)} of a list, a sorted set or a stream; empty unless {@code from < to}. */
public record Ranks(long from, long to) {
    public static final Ranks NONE = new Ranks(0, 0);

    /** From two inclusive indexes, which count from the end if they are negative. */
    public static Ranks ofIndexes(long first, long last, long size) {
        long from = first < 0 ? Math.max(0, first + size) : first;
        long to = Math.min(last < 0 ? last + size : last, size - 1) + 1;
        return from < to ? new Ranks(from, to) : NONE;
    }

    public long count() {
        return Math.max(0, to - from);
    }

    /** The count for the header of a reply that may have two items for each. */
    public int replyCount() {
        if (count() > Integer.MAX_VALUE / 2) {
            throw new CommandFailure("ERR " + count() + " elements are too many for one reply");
        }
        return (int) count();
    }

    /** The rank that comes at a place of a walk. */
    public long at(long place, boolean backwards) {
        return backwards ? to - 1 - place : from + place;
    }

    /** What is left of a walk that skips some and then takes some; all, if {@code most} is negative. */
    public Ranks limit(long skipped, long most, boolean backwards) {
        if (skipped < 0 || skipped >= count()) {
            return NONE;
        }
        long taken = most < 0 ? count() - skipped : Math.min(most, count() - skipped);
        long first = backwards ? to - skipped - taken : from + skipped;
        return new Ranks(first, first + taken);
    }
}
