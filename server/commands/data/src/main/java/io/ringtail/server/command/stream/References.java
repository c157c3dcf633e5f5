package io.ringtail.server.command.stream;

import io.ringtail.protocol.Request;
import io.ringtail.server.collection.ConsumerGroup;
import io.ringtail.server.collection.StreamId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a deletion does about entries that consumer groups still refer to. */
enum References {
    /** The entry is deleted, and stays pending. */
    KEEPREF,
    /** The entry is deleted, and acknowledged in all groups. */
    DELREF,
    /** The entry is deleted only if all groups have read and acknowledged it. */
    ACKED;

    private static final References[] ALL = values();

    /** Null if the argument is another word. */
    static @Nullable References at(Request request, int index) {
        for (References each : ALL) {
            if (request.is(index, each.name())) {
                return each;
            }
        }
        return null;
    }

    /** Whether a group has not read an id yet, or has not acknowledged it. */
    static boolean exist(List<ConsumerGroup> groups, StreamId id) {
        return groups.stream().anyMatch(group -> group.deliveredId().isBefore(id) || group.pending(id) != null);
    }
}
