package io.ringtail.engine.changes;

/**
 * A place between two frames of one {@link ChangeList}. Immutable.
 *
 * @param mark of the segment. It is random, so no other list takes the position for its own
 * @param offset the segment's number in the upper half, and the offset in its file in the lower half
 */
public record ChangePosition(long mark, long offset) {
    /** No list has this position. */
    public static final ChangePosition NONE = new ChangePosition(0, 0);

    static ChangePosition of(long mark, int segment, long fileOffset) {
        return new ChangePosition(mark, (long) segment << Integer.SIZE | fileOffset);
    }

    /** Of two positions of one list. */
    public boolean isBefore(ChangePosition other) {
        return offset < other.offset;
    }

    int segment() {
        return (int) (offset >>> Integer.SIZE);
    }

    long fileOffset() {
        return offset & 0xFFFF_FFFFL;
    }
}
