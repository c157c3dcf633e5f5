package io.ringtail.cluster.gossip;

import io.ringtail.cluster.clock.ClockReading;
import io.ringtail.cluster.message.MalformedMessageException;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageWriter;

/** The time that a member goes by, as it stands before the news in {@code GOSSIP_REPLY}. Immutable. */
record ToldTime(long millis, ClockReading.Certainty certainty) {
    private static final ClockReading.Certainty[] CERTAINTIES = ClockReading.Certainty.values();

    /** Of a member that has only its own clock, or whose version tells no more. */
    static ToldTime uncompared(long wallMillis) {
        return new ToldTime(wallMillis, ClockReading.Certainty.UNCOMPARED);
    }

    void write(MessageWriter out) {
        out.writeLong(Math.clamp(millis, 0, GossipMessage.MAX_WALL_MILLIS)).writeByte(certainty.ordinal());
    }

    static ToldTime read(MessageReader in) {
        long millis = in.readLong();
        if (millis < 0 || millis > GossipMessage.MAX_WALL_MILLIS) {
            throw new MalformedMessageException("an agreed time of " + millis + " ms");
        }
        return new ToldTime(millis, CERTAINTIES[in.readVarint(CERTAINTIES.length - 1)]);
    }
}
