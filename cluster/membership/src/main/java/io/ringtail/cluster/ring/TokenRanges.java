package io.ringtail.cluster.ring;

import java.util.List;

/**
 * Stretches of the ring, in its order and apart from each other: those whose keys a client is told of that asks for
 * all. Tokens are unsigned; both ends of a stretch belong to it. Immutable.
 */
public final class TokenRanges {
    /** Bits of a token behind its hash slot. */
    private static final int SLOT_SHIFT = 50;

    private final long[] firsts;
    private final long[] lasts;

    private TokenRanges(long[] firsts, long[] lasts) {
        this.firsts = firsts;
        this.lasts = lasts;
    }

    /**
     * One of hash slots.
     *
     * @param firstSlot inclusive
     * @param lastSlot inclusive
     */
    public record Slots(int firstSlot, int lastSlot) {}

    /** @param ranges ascending; none for no keys at all */
    public static TokenRanges ofSlots(List<Slots> ranges) {
        long[] firsts = new long[ranges.size()];
        long[] lasts = new long[ranges.size()];
        for (int i = 0; i < firsts.length; i++) {
            Slots range = ranges.get(i);
            if (range.firstSlot() > range.lastSlot() || (i > 0 && range.firstSlot() <= ranges.get(i - 1).lastSlot())) {
                throw new IllegalArgumentException("slots " + ranges + " are not in order");
            }
            firsts[i] = (long) range.firstSlot() << SLOT_SHIFT;
            lasts[i] = ((long) range.lastSlot() + 1 << SLOT_SHIFT) - 1;
        }
        return new TokenRanges(firsts, lasts);
    }

    public int count() {
        return firsts.length;
    }

    public long first(int index) {
        return firsts[index];
    }

    public long last(int index) {
        return lasts[index];
    }

    /** The first stretch that does not end before {@code token}; {@link #count} when all do. */
    public int from(long token) {
        int index = 0;
        while (index < lasts.length && Long.compareUnsigned(lasts[index], token) < 0) {
            index++;
        }
        return index;
    }

    public boolean contains(long token) {
        int index = from(token);
        return index < firsts.length && Long.compareUnsigned(firsts[index], token) <= 0;
    }

    /**
     * A token of one of the stretches: each is as likely as any other where {@code random} is any number.
     * {@code random} itself where there are no stretches.
     */
    public long pick(long random) {
        // In slots, of which there are few enough to add them up.
        long slots = 0;
        for (int i = 0; i < firsts.length; i++) {
            slots += slotsOf(i);
        }
        if (slots == 0) {
            return random;
        }
        long slot = Long.remainderUnsigned(random >>> 1, slots);
        int index = 0;
        while (slot >= slotsOf(index)) {
            slot -= slotsOf(index++);
        }
        long hash = random * 0x9E3779B97F4A7C15L >>> Long.SIZE - SLOT_SHIFT;
        return firsts[index] + (slot << SLOT_SHIFT) + hash;
    }

    /** What part of the stretches lies before a token: 0 to 1. */
    public double partBefore(long token) {
        double before = 0;
        double all = 0;
        for (int i = 0; i < firsts.length; i++) {
            double size = slotsOf(i);
            all += size;
            if (Long.compareUnsigned(lasts[i], token) < 0) {
                before += size;
            } else if (Long.compareUnsigned(firsts[i], token) < 0) {
                before += (double) (token - firsts[i] >>> 1) / (1L << SLOT_SHIFT - 1);
            }
        }
        return all == 0 ? 1 : before / all;
    }

    private long slotsOf(int index) {
        return (lasts[index] - firsts[index] >>> SLOT_SHIFT) + 1;
    }
}
