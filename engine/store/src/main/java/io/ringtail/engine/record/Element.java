package io.ringtail.engine.record;

import java.util.Arrays;

/**
 * One of the {@link Elements} that the header of a collection holds itself. Confined to one thread at a time.
 */
final class Element extends NamedValue {
    /** A name with its value. */
    static final int VALUE = 0;

    /** What one actor has added to the number at a name: it counts beside the value, and beside what others add. */
    static final int ADDEND = 1;

    /** No element, but a note that there are some that have records of their own: how many, and when the first ends. */
    static final int OUTSIDE = 2;

    /** In the place of a count. */
    static final long UNKNOWN = -1;

    /** Added to the type of a collection, it is the type of that collection's {@linkplain Inodes pointer}. */
    static final int POINTER_BIT = 0x40;

    long hlc;
    long actor;
    int kind;
    int type;
    /** Its place among others, which stays when its value changes. */
    long position;
    /** Of an {@link #ADDEND}; or the count of an {@link #OUTSIDE}. */
    long sum;

    Element set(long hlc, long actor, int kind, int type, long position, long endMillis, long sum) {
        this.hlc = hlc;
        this.actor = actor;
        this.kind = kind;
        this.type = type;
        this.position = position;
        this.endMillis = endMillis;
        this.sum = sum;
        release();
        return this;
    }

    void copy(Element other) {
        set(other.hlc, other.actor, other.kind, other.type, other.position, other.endMillis, other.sum);
        name(other.nameArray, other.nameOffset, other.nameSize);
        value(other.valueArray, other.valueOffset, other.valueSize);
    }

    boolean isNamed(int ofType, byte[] array, int offset, int size) {
        return type == ofType && kind != OUTSIDE && hasName(array, offset, size);
    }

    boolean isPointer() {
        return (type & POINTER_BIT) != 0 && valueSize > Long.BYTES;
    }

    boolean isEnded(long nowMillis) {
        return endMillis != 0 && endMillis <= nowMillis;
    }

    /** Whether both say what one event has written at one name. */
    boolean isOfSameEvent(Element other) {
        return hlc == other.hlc
                && actor == other.actor
                && kind == other.kind
                && type == other.type
                && hasName(other.nameArray, other.nameOffset, other.nameSize);
    }

    /** The order in which a header has them: notes first, then by place. */
    int compareTo(Element other) {
        int order = Boolean.compare(kind != OUTSIDE, other.kind != OUTSIDE);
        order = order != 0 ? order : Long.compare(position, other.position);
        order = order != 0 ? order : Versions.compare(hlc, actor, other.hlc, other.actor);
        order = order != 0 ? order : Integer.compare(kind, other.kind);
        order = order != 0 ? order : Integer.compare(type, other.type);
        return order != 0
                ? order
                : Arrays.compareUnsigned(
                        nameArray, nameOffset, nameOffset + nameSize, other.nameArray, other.nameOffset, other.nameOffset + other.nameSize);
    }

    /** Of two that should be equal, which holds: the greater, whoever is asked. */
    int compareContent(Element other) {
        int order = Long.compare(position, other.position);
        order = order != 0 ? order : Long.compareUnsigned(endMillis, other.endMillis);
        order = order != 0 ? order : Long.compare(sum, other.sum);
        return order != 0 ? order : compareValue(other);
    }

    int compareValue(Element other) {
        return Arrays.compareUnsigned(
                valueArray,
                valueOffset,
                valueOffset + valueSize,
                other.valueArray,
                other.valueOffset,
                other.valueOffset + other.valueSize);
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(hlc) + "@" + Long.toUnsignedString(actor) + " " + position
                + switch (kind) {
                    case VALUE -> " name of " + nameSize + " bytes, " + valueSize + " bytes";
                    case ADDEND -> " name of " + nameSize + " bytes, adds " + sum;
                    default -> " outside " + (sum == UNKNOWN ? "some" : Long.toString(sum));
                }
                + (endMillis == 0 ? "" : " ends " + endMillis) + " type " + type;
    }
}
