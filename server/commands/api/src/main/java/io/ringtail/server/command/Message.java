package io.ringtail.server.command;

import io.ringtail.server.session.Topic;

/** Something published on a channel, or a changed key on its way to other nodes. Immutable. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Message(Topic topic, byte[] body) {
    private static final int OVERHEAD_BYTES = 100;

    public long heapBytes() {
        return (long) OVERHEAD_BYTES + topic.name().length() + body.length;
    }
}
