package io.ringtail.cluster.stamp;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;

/**
 * The name of a slot's records after some proposals. Immutable.
 *
 * @param base names the records that a leader had when it began to count; 0 in {@link #NONE}
 * @param count how many proposals have changed the slot since then
 */
public record Stamp(long base, int count) {

    public static final Stamp NONE = new Stamp(0, 0);

    public boolean isNone() {
        return base == 0;
    }

    public void write(MessageWriter out) {
        out.writeLong(base).writeVarint(count);
    }

    public static Stamp read(MessageReader in) {
        return new Stamp(in.readLong(), in.readVarint(SlotStamp.COUNT_MAX));
    }
}
