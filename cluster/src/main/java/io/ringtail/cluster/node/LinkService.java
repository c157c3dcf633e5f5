package io.ringtail.cluster.node;

import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.transport.ReplyPath;

/** Something outside of this module that exchanges one type of message over a {@link DataLoop}'s links, on the loop. */
@FunctionalInterface
public interface LinkService {
    /** A member asks. {@code body} stands behind the id, and is valid until this returns. */
    void request(ReplyPath from, long id, MessageReader body);
}
