package io.ringtail.cluster.transport;

/**
 * What a loop is told by its links. Called on the loop; the bytes are the caller's again when the call returns, but for
 * large messages, which are the listener's.
 */
public interface TransportListener {
    /** Messages of more bytes than this need not be copied by who keeps them. */
    int BORROWED_BYTES = 1 << 20;

    /** A member asks. */
    void request(ReplyPath from, byte[] message, int offset, int size);

    /** A member answers. */
    void reply(long memberId, byte[] message, int offset, int size);

    /** Messages to the member are taken from now on. */
    void linkUp(long memberId);

    /** No answer will come any more to what was sent before. */
    void linkDown(long memberId);
}
