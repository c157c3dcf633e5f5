package io.ringtail.server.conversation;

import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.session.Session;
import org.slf4j.LoggerFactory;

/**
 * Counts the requests and replies that are held for one client, and closes the connection of a client that holds too
 * much: the output buffer limit and the client eviction of Redis. Confined to the event loop.
 */
final class ClientBuffers {

    private static final long IDLE_MILLIS = 2000;

    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(ClientBuffers.class));

    /** The conversation. */
    interface Owner {
        /** False once the connection is going to be closed. */
        boolean isServing();

        /** Closes the connection at once. */
        void end();
    }

    private final EventLoopContext loop;
    private final Session session;
    private final Input input;
    private final Pipeline pipeline;
    private final Output output;
    private final Owner owner;

    /** Bytes of replies and of requests that wait outside of the decoder, as the loop's memory knows them. */
    private long countedBytes;

    private boolean isReleased;

    ClientBuffers(EventLoopContext loop, Session session, Input input, Pipeline pipeline, Output output, Owner owner) {
        this.loop = loop;
        this.session = session;
        this.input = input;
        this.pipeline = pipeline;
        this.output = output;
        this.owner = owner;
    }

    /** Closes the connection and returns false if its replies are over the limit. */
    boolean staysWithinLimits() {
        if (output.isOverLimit()) {
            closeOverLimit();
            return false;
        }
        count();
        return true;
    }

    void everySecond(long nowMillis) {
        count();
        if (output.isSlowSubscriber(nowMillis)) {
            closeOverLimit();
        }
        long idleMillis = nowMillis - session.activeMillis();
        if (owner.isServing() && pipeline.isFree() && pipeline.holdsNothing() && idleMillis >= IDLE_MILLIS) {
            idle(idleMillis);
        }
    }

    /** Gives back memory that an idle connection does not need, and ends one that is idle for longer than it may. */
    private void idle(long idleMillis) {
        input.decoder.trim();
        pipeline.trim();
        long limit = loop.limits.idleMillis();
        if (limit > 0
                && idleMillis > limit
                && !session.isMonitor()
                && !session.isSubscribed()
                && !session.isFollower()) {
            owner.end();
        }
    }

    private void closeOverLimit() {
        loop.services.metrics().outputLimitDisconnections.increment();
        WARNINGS.warn(
                "closed {}: it left {} bytes of replies unread, client-output-buffer-limit allows {}",
                session.peer(),
                output.allBytes(),
                output.limitBytes());
        owner.end();
    }

    /** Counts what is held for the client beside its decoder. If all clients have too much, the largest gives way. */
    void count() {
        if (isReleased) {
            return;
        }
        long bytes = output.count() + pipeline.requestBytes() + session.transactionBytes();
        long grown = bytes - countedBytes;
        if (grown == 0) {
            return;
        }
        loop.memory.add(grown);
        countedBytes = bytes;
        if (grown > 0
                && !loop.clientMemory.budget().hasRoomFor(0)
                && !loop.clientMemory.hasLargestGiveWay(
                        session, session.connection().heldBytes())) {
            giveWay(loop.clientMemory.budget().refusal(0));
        }
    }

    /** Frees the memory of the client: its request is refused if that is enough, and otherwise it is closed. */
    void giveWay(String error) {
        if (!owner.isServing()) {
            return;
        }
        if (input.bufferedBytes() > output.countedBytes()) {
            input.decoder.refuse(error);
            if (!input.isFarBehind()) {
                return;
            }
        }
        loop.services.metrics().evictedClients.increment();
        WARNINGS.warn(
                "closed {}, for which {} bytes were held, {} of them replies that it has not read: of all clients, who"
                        + " may occupy {} bytes together, it had the largest part",
                session.peer(),
                session.connection().heldBytes(),
                output.countedBytes(),
                loop.clientMemory.budget().limitBytes());
        owner.end();
    }

    /** The client is gone, and nothing is counted for it any more. */
    void release() {
        isReleased = true;
        loop.memory.add(-countedBytes);
        countedBytes = 0;
    }
}
