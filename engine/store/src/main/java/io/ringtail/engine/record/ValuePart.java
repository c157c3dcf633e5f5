package io.ringtail.engine.record;

/**
 * Which bytes of a value a reader wants, so that no others are read. Positions are as in Redis: a negative one counts
 * from the value's end, and both ends are inclusive.
 *
 * <p>A lookup that is given a part brings at least those bytes; {@link Record#isPart} says whether any are missing.
 * {@link #ALL}, {@link #NONE} and {@link #WARM} never change and are for everybody; others are reusable and confined to
 * one thread at a time.
 */
public final class ValuePart {
    /** The whole value. */
    public static final ValuePart ALL = new ValuePart(0, -1);

    /** Nothing but the record's header: versions, expiry, and how long the value is. */
    public static final ValuePart NONE = new ValuePart(0, -1);

    /**
     * Likewise, but found only where all of the value could be read without waiting any longer: for who asks whether a
     * command that will want it can go on.
     */
    public static final ValuePart WARM = new ValuePart(0, -1);

    private long first;
    private long last;
    private boolean inBits;

    public ValuePart() {
        this(0, -1);
    }

    private ValuePart(long first, long last) {
        this.first = first;
        this.last = last;
    }

    /** Has it be the bytes from one position through another. */
    public ValuePart bytes(long first, long last) {
        return set(first, last, false);
    }

    /** Has it be the bytes that hold the bits from one position through another. */
    public ValuePart bits(long first, long last) {
        return set(first, last, true);
    }

    private ValuePart set(long first, long last, boolean inBits) {
        if (this == ALL || hasNothing()) {
            throw new IllegalStateException("a part that is for everybody");
        }
        this.first = first;
        this.last = last;
        this.inBits = inBits;
        return this;
    }

    /** The first byte wanted of a value of {@code size} bytes; {@code size} when that is beyond its end. */
    public int start(int size) {
        return hasNothing() ? 0 : (int) Math.min(size, toByte(fromStart(first, size)));
    }

    /** The end, exclusive, of the bytes wanted of a value of {@code size} bytes; not before their {@link #start}. */
    public int end(int size) {
        return hasNothing() ? 0 : (int) Math.clamp(toByte(fromStart(last, size)), start(size) - 1L, size - 1L) + 1;
    }

    /** Whether it is {@link #NONE} or {@link #WARM}. */
    public boolean hasNothing() {
        return this == NONE || this == WARM;
    }

    /** Whether it is enough to have read just these bytes from a disk. */
    public boolean isEnough() {
        return this != ALL && this != WARM;
    }

    private long fromStart(long position, int size) {
        return Math.max(0, position < 0 ? position + (inBits ? 8L * size : size) : position);
    }

    private long toByte(long position) {
        return inBits ? position >>> 3 : position;
    }
}
