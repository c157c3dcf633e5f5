package io.ringtail.server.collection;

import io.ringtail.engine.tree.EntryBytes;

/** The id of an entry of a stream. Both parts are unsigned. */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    public static final StreamId ZERO = new StreamId(0, 0);
    public static final StreamId MAX = new StreamId(-1, -1);
    public static final int SIZE = 16;

    public static StreamId read(byte[] array, int offset) {
        return new StreamId(EntryBytes.longAt(array, offset), EntryBytes.longAt(array, offset + Long.BYTES));
    }

    public EntryBytes writeTo(EntryBytes out) {
        return out.addLong(millis).addLong(sequence);
    }

    /** Not for {@link #MAX}. */
    public StreamId next() {
        return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
    }

    /** Not for {@link #ZERO}. */
    public StreamId previous() {
        return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
    }

    public boolean isBefore(StreamId other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int order = Long.compareUnsigned(millis, other.millis);
        return order != 0 ? order : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public String toString() {
        return (millis | sequence) >= 0
                ? millis + "-" + sequence
                : Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
