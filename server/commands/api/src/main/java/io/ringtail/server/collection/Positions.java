package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;
import java.util.Arrays;

/**
 * The keys that order the elements of lists and of JSON arrays. A position never changes.
 *
 * <pre>
 *   position   { digit (8, sign bit flipped) · writer (4) } …
 * </pre>
 *
 * <p>An insertion between neighbours without room gets a longer position, as in Logoot (Weiss, Urso and Molli, 2009).
 * The writer keeps apart what two nodes insert at the same time, in one order everywhere. Pure.
 */
public final class Positions {
    /** Between the digits of elements that are added at an end. */
    public static final long STEP = 1 << 12;

    private static final int LEVEL_SIZE = 12;
    private static final int LEVELS_MAX = 16;

    private Positions() {}

    public static EntryBytes addLevel(EntryBytes position, long digit, int writer) {
        return position.addLong(digit ^ Long.MIN_VALUE).addInt(writer);
    }

    /** Insertions that keep halving one gap would make positions grow without end. */
    public static boolean isTooLong(EntryBytes position) {
        return position.size() > LEVELS_MAX * LEVEL_SIZE;
    }

    /** Overwrites and returns {@code into}. */
    public static EntryBytes between(byte[] before, byte[] after, int writer, EntryBytes into) {
        into.clear();
        boolean isBounded = true;
        for (int at = 0; at < before.length; at += LEVEL_SIZE) {
            long low = digit(before, at);
            long room = isBounded ? digit(after, at) - low : 2 * STEP;
            if (room > 1) {
                return addLevel(into, low + room / 2, writer);
            }
            into.add(before, at, LEVEL_SIZE);
            isBounded = Arrays.equals(before, at, at + LEVEL_SIZE, after, at, at + LEVEL_SIZE);
        }
        return addLevel(into, isBounded ? digit(after, before.length) - STEP : 0, writer);
    }

    private static long digit(byte[] of, int offset) {
        return EntryBytes.longAt(of, offset) ^ Long.MIN_VALUE;
    }
}
