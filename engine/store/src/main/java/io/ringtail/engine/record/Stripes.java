package io.ringtail.engine.record;

/**
 * Sets of stripes, as the bits of a long. A stripe is a 64th of the ring: 256 hash slots in a row. Nodes tell each
 * other such sets, so the division never changes. Pure.
 */
public final class Stripes {

    public static final int COUNT = Long.SIZE;
    public static final int BITS = 6;
    public static final int SLOTS_EACH = HashSlot.COUNT / COUNT;
    public static final long ALL = -1;

    /** For who touches no key, and only has to keep out those who lock all stripes. */
    public static final long ANY = 0;

    /** Larger changes take the whole lock. They might overflow the memtable, which only its holder can replace. */
    public static final int BYTES_MAX = 4 << 20;

    private Stripes() {}

    public static int indexOf(long token) {
        return (int) (token >>> Long.SIZE - BITS);
    }

    public static long of(Key key) {
        return ofToken(key.token());
    }

    public static long ofToken(long token) {
        return 1L << indexOf(token);
    }

    public static long ofSlot(int slot) {
        return 1L << slot / SLOTS_EACH;
    }
}
