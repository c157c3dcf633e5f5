package io.ringtail.server.session;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A session's socket, as far as commands may act on it. Safe for concurrent use. */
public interface Connection {
    /** Whether the client has come by the Unix socket. Both its addresses are then {@code PATH:0}. */
    boolean isUnixSocket();

    /** Closes it at once; what was not sent is lost. */
    void kill();

    /** Runs no more of its requests, answers those that have begun, and closes it. */
    void dismiss();

    /** Closes it if a condition holds, which is tested on the connection's loop. */
    void killIf(BooleanSupplier condition);

    /**
     * Sends bytes that are encoded already, between two replies; closes the connection when its peer has left too much
     * unread.
     */
    void push(byte[] encoded);

    /** False once it is going to be closed: nothing more need be encoded for it. On the connection's loop. */
    boolean takesPushes();

    /** Answers the current command with pushed messages in place of a reply. On the connection's loop. */
    void answerByPush(byte[] encoded);

    /** Called by any thread. */
    boolean isOpen();

    /** Completes with the bytes that its peer has not taken yet, all that were pushed before included. */
    CompletableFuture<Long> unsentBytes();

    /** Completes with whether none of its commands is under way, other than one that is paused or blocked. */
    CompletableFuture<Boolean> isAtRest();

    /** Looks again at a request that was postponed. */
    void resume();

    /** Bytes of replies that are written and not sent. */
    long outputBytes();

    /** Bytes of requests that have come and are not answered, that of the command being run included. */
    int queryBytes();

    /** Bytes of memory the buffer for requests occupies. */
    int queryCapacityBytes();

    /** Bytes that it would give up if it had to: those of its unfinished request, and of replies not sent. */
    long heldBytes();

    /** Gives that up, for others need memory: the request is answered with an error, or the connection is closed. */
    void giveWay(String error);

    /** Ends a wait for elements as its timeout would, or with an error. Called by any thread. */
    void unblock(boolean withError);
}
