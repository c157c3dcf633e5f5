package io.ringtail.cluster.stamp;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;

/**
 * What a replica tells of a slot: it has all of a base through one count, and nothing but counts up to another.
 * Immutable.
 *
 * @param base 0 if the replica cannot name what it holds
 */
public record StampReport(long base, int through, int highest) {

    static final StampReport NAMELESS = new StampReport(0, 0, 0);

    public boolean isNameless() {
        return base == 0;
    }

    void write(MessageWriter out) {
        out.writeBoolean(!isNameless());
        if (!isNameless()) {
            out.writeLong(base).writeVarint(through).writeVarint(highest - through);
        }
    }

    static StampReport read(MessageReader in) {
        if (!in.readBoolean()) {
            return NAMELESS;
        }
        long base = in.readLong();
        int through = in.readVarint(SlotStamp.COUNT_MAX);
        return new StampReport(base, through, through + in.readVarint(Long.SIZE));
    }
}
