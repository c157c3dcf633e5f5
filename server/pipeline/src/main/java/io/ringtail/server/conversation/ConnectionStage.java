package io.ringtail.server.conversation;

/** How near a {@link Conversation} is to its end. */
enum ConnectionStage {
    SERVING,
    /** No more requests are run, and one may still be running. */
    DISMISSED,
    /** No more requests are run: the connection ends when its replies are sent. */
    ENDING,
    /** The same after a protocol error, which the client may read only when it has sent all it wanted to. */
    LINGERING,
    CLOSED
}
