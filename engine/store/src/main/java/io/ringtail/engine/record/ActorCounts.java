package io.ringtail.engine.record;

/**
 * What each actor has added to a counter: the sum of all its increments, and the version of the last. Of two sums of
 * one actor the later holds; a sum is never taken away, so no increment is lost. Sums are added and subtracted modulo
 * 2^64: a difference of two is right as long as it fits, however often the counter has been set anew between.
 *
 * <p>Sorted by actor, unsigned, each actor once. Reusable and mutable; confined to one thread at a time.
 */
public final class ActorCounts extends VersionVector {
    /**
     * Whether a change of a counter may be kept as an increment. If not, the new number has to be written: the distance
     * from the number that was written last might not fit into a sum.
     */
    public static boolean mayCount(long before, long after) {
        return isFarFromLimits(before) && isFarFromLimits(after);
    }

    /** Whether an actor's share can take an increment. It may grow while the number stays small, if others subtract. */
    static boolean fits(long share, long delta) {
        long sum = share + delta;
        return ((share ^ sum) & (delta ^ sum)) >= 0;
    }

    private static boolean isFarFromLimits(long number) {
        return number > Long.MIN_VALUE / 2 && number < Long.MAX_VALUE / 2;
    }

    public long sum(int index) {
        return number(index);
    }

    /** The sum of an actor, 0 when it has none. */
    public long sumOf(long actor) {
        int index = indexOf(actor);
        return index < 0 ? 0 : sum(index);
    }

    /** Adds an actor that is greater than all that have counted. */
    void append(long actor, long hlc, long sum) {
        insert(size(), hlc, actor, sum);
    }

    /** Whether all of it is older than a version. */
    boolean isBefore(long hlc, long actor) {
        for (int i = 0; i < size(); i++) {
            if (compare(i, hlc, actor) >= 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether some actor has counted on, or back, since {@code base}. */
    boolean differsFrom(ActorCounts base) {
        for (int i = 0; i < size(); i++) {
            if (sum(i) != base.sumOf(actor(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * {@code start} and all that was counted since {@code base}; the nearest number of 64 bits when it does not fit.
     */
    long totalSince(ActorCounts base, long start) {
        long low = start;
        long high = start >> 63;
        for (int i = 0; i < size(); i++) {
            long difference = sum(i) - base.sumOf(actor(i));
            long sum = low + difference;
            high += (difference >> 63) + (Long.compareUnsigned(sum, low) < 0 ? 1 : 0);
            low = sum;
        }
        if (high == low >> 63) {
            return low;
        }
        return high < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }

    @Override
    String describe(int index) {
        return super.describe(index) + "=" + sum(index);
    }
}
