package io.ringtail.engine.record;

/**
 * What a write does to the size of the store. A full disk refuses the kinds in this order, as its reserve
 * runs out. Messages between nodes carry the ordinal.
 */
public enum WriteKind {
    /** May add data. */
    ADDS,
    /** Adds data and may free some: an expiry, or a script that has begun by removing or that may run without room. */
    MIXED,
    /** Deletes or trims data. */
    REMOVES,
    /** Clears databases, or finishes a write that is committed already. */
    URGENT;

    private static final WriteKind[] ALL = values();

    /** The kind whose ordinal is in the two lowest bits. */
    public static WriteKind ofBits(int bits) {
        return ALL[bits & 3];
    }

    /** The kind of a write that does both. */
    public WriteKind and(WriteKind other) {
        return compareTo(other) <= 0 ? this : other;
    }

    public boolean adds() {
        return this == ADDS || this == MIXED;
    }
}
