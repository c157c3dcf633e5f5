package io.ringtail.server.session;

import io.ringtail.cluster.quorum.RequestTrace;
import io.ringtail.protocol.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command, or a transaction, whose keys lie in several slots: it is carried out as several ones, each with keys of one
 * slot. What can be looked at before the first change is looked at then; but there is no moment at which all of it takes
 * effect.
 *
 * <p>A state machine without sockets: {@link #next} says what to carry out, all at the same time, and is given the
 * replies. Made for one request; confined to its client's event loop.
 */
public interface Parts {
    /**
     * One of the commands.
     *
     * @param requests one, or those of a transaction
     * @param watched keys that may not have changed, of a transaction
     */
    record Part(int database, boolean transaction, List<Request> requests, List<WatchedKey> watched) {
        public static Part of(int database, Request request) {
            return new Part(database, false, List.of(request), List.of());
        }
    }

    /**
     * @param replies to the parts given out last, in their order; none at first
     * @return what to carry out now; empty when {@link #reply} is known
     */
    List<Part> next(List<byte[]> replies);

    /**
     * Whether {@link #next} may wait for a socket. It is then called on a thread of its own, one call after the other,
     * and must not throw.
     */
    default boolean blocks() {
        return false;
    }

    /** What the slow log gets in place of the parts; null if it gets the parts. */
    default @Nullable Request logged() {
        return null;
    }

    /** The reply to the whole. */
    byte[] reply();

    /** Whether the job runs again when all parts are done, in place of being answered by {@link #reply}. */
    default boolean leavesWork() {
        return false;
    }

    /** Where the steps of the parts are noted; null is nowhere. */
    default @Nullable RequestTrace trace() {
        return null;
    }

    static boolean isError(byte[] reply) {
        return reply[0] == '-';
    }

    /** The number that an integer reply says. */
    static long integer(byte[] reply) {
        return Long.parseLong(new String(reply, 1, reply.length - 3, StandardCharsets.US_ASCII));
    }

    static byte[] integerReply(long value) {
        return (":" + value + "\r\n").getBytes(StandardCharsets.US_ASCII);
    }
}
