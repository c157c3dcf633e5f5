package io.ringtail.cluster.transport;

import io.ringtail.cluster.message.ProtocolVersion;

/** The link a request came in on, where its answer goes. Confined to the loop. */
public interface ReplyPath {
    /** The member that asks. */
    long memberId();

    /** Whether the link is still there. */
    default boolean isOpen() {
        return true;
    }

    /** Whether this loop's own link to the member ends at the loop that asks, so that answers can go over it too. */
    default boolean isPaired() {
        return false;
    }

    /** The version of the protocol that the two speak on the link. */
    default int version() {
        return ProtocolVersion.NEWEST;
    }

    /** Queues an answer for the end of the turn; dropped when the link has broken meanwhile. The bytes are copied. */
    void send(byte[] message, int offset, int size);

    /** Ends the link, because a request that had to wait could not be handled. A path without a socket throws. */
    default void requestFailed(Throwable cause) {
        throw new IllegalStateException("a request of member " + Long.toHexString(memberId()) + " failed", cause);
    }
}
