package io.ringtail.server.command.data;

/**
 * The cursors of {@code SCAN} and {@code SSCAN}: each names a place among unsigned 64-bit places, tokens of keys or
 * hashes of members, from which the walk goes on. Pure.
 *
 * <pre>
 *   0                                                the beginning, and the end
 *   stretch (45 bits) · check (8 bits)               stretch = the upper 45 bits of a place
 *   any other number                                 a place: the cursor of a server that knows no others
 * </pre>
 *
 * <p>A cursor has 53 bits, since many clients keep it in a double or a signed integer. So it cannot name every place: a
 * call answers all of a stretch or none, and then what is there throughout is answered once. With a thousand million
 * keys in one hash slot every other stretch has one. The check tells a cursor from a place that is small enough to be
 * one; without it, a walk that was begun at an older server could skip keys.
 */
public final class ScanCursor {
    /** The greatest: what a double can count to. */
    public static final long MAX = (1L << 53) - 1;

    private static final int PLACES_BITS = 19;
    private static final int CHECK_BITS = 8;

    private ScanCursor() {}

    /**
     * Whether a place, unsigned, is in a later stretch than another, so that a cursor can name the border between them.
     */
    static boolean isInLaterStretch(long place, long than) {
        return place >>> PLACES_BITS > than >>> PLACES_BITS;
    }

    /** The cursor that goes on with the stretch a place is in. */
    static long at(long place) {
        return of(place >>> PLACES_BITS);
    }

    /** The cursor that goes on behind the stretch a place is in; 0 when that is the last. */
    static long behind(long place) {
        long next = (place >>> PLACES_BITS) + 1;
        return next >>> Long.SIZE - PLACES_BITS == 0 ? of(next) : 0;
    }

    private static long of(long stretch) {
        return stretch << CHECK_BITS | check(stretch);
    }

    private static long check(long stretch) {
        return stretch * 0x9E3779B97F4A7C15L >>> Long.SIZE - CHECK_BITS;
    }

    /** The first place that a cursor goes on with, unsigned. Any number is a cursor. */
    static long place(long cursor) {
        long stretch = cursor >>> CHECK_BITS;
        return Long.compareUnsigned(cursor, MAX) <= 0 && of(stretch) == cursor ? stretch << PLACES_BITS : cursor;
    }
}
