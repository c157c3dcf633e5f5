package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.pipeline.HeldTurn;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import org.jspecify.annotations.Nullable;

/**
 * What is on its way to one client: the replies of its pipeline and pushed messages, in one order. Confined to the
 * event loop, except {@link #countedBytes}.
 */
final class Output {

    private final EventLoopContext loop;
    private final Wire wire;
    private final Cork cork;
    private final Session session;
    private final Pipeline pipeline;
    private final PushedMessages pushed = new PushedMessages();
    private volatile long countedBytes;

    Output(EventLoopContext loop, Wire wire, Session session, Pipeline pipeline) {
        this.loop = loop;
        this.wire = wire;
        this.cork = new Cork(wire, loop.turns);
        this.session = session;
        this.pipeline = pipeline;
    }

    long limitBytes() {
        if (session.isSubscribed()) {
            return loop.limits.ofSubscribers().hardBytes();
        }
        return session.isAuthenticated()
                ? loop.limits.outputBytes()
                : Math.min(Limits.UNAUTHENTICATED_OUTPUT_BYTES, loop.limits.outputBytes());
    }

    /** Without the replies of this turn. */
    private long unsentBytes() {
        return pushed.bytes() + pipeline.replies().heldBytes() + wire.pendingBytes();
    }

    long allBytes() {
        return pipeline.turnBytes() + unsentBytes();
    }

    boolean isOverLimit() {
        return allBytes() > limitBytes();
    }

    /** Returns the bytes that are not sent, and has other threads see that number. */
    long count() {
        long bytes = unsentBytes();
        countedBytes = bytes;
        return bytes;
    }

    long countedBytes() {
        return countedBytes;
    }

    // ---- replies

    /** Sends the turn's replies and pushed messages, or has them wait. */
    void endTurn(@Nullable HeldTurn turn) {
        ByteBuf replies = pipeline.endTurn(turn, wire.allocator());
        if (replies != null) {
            cork.send(counted(replies));
        }
        if (pushed.bytes() > 0 && !holdsPushesBack()) {
            if (turn == null && pipeline.holdsNothing()) {
                cork.send(counted(takePushed()));
            } else {
                pipeline.replies().hold(takePushed(), turn);
            }
        }
    }

    /**
     * Sends the held replies that can go, or has the {@link Cork} keep them. Returns whether there were any.
     *
     * @param hasMoreRequests whether requests have come that the pipeline has not taken yet
     */
    boolean sendReady(boolean hasMoreRequests) {
        ByteBuf last = null;
        for (ByteBuf ready = take(); ready != null; ready = take()) {
            if (last != null) {
                wire.write(last);
            }
            last = counted(ready);
        }
        boolean expectsMore = pipeline.isFree()
                ? cork.holdsAny() && pipeline.requestBytes() > 0
                : (hasMoreRequests || cork.holdsAny()) && isHeadDueSoon();
        if (last == null && !expectsMore) {
            cork.release();
        } else if (last != null && expectsMore) {
            cork.hold(last);
        } else if (last != null) {
            cork.send(last);
        }
        return last != null;
    }

    /**
     * Replies wait neither for a slow job, nor for requests that come after them. Those may be of other callers that
     * share the connection, and would never cease.
     */
    void uncork() {
        cork.release();
    }

    private boolean isHeadDueSoon() {
        return pipeline.state() == Wait.BEHIND || pipeline.blocked.isTrying();
    }

    private @Nullable ByteBuf take() {
        return pipeline.takeReady(wire.allocator());
    }

    private ByteBuf counted(ByteBuf sent) {
        loop.dispatcher.statistics().metrics().sent(sent.readableBytes());
        return sent;
    }

    // ---- pushed messages

    void push(byte[] encoded) {
        pushed.add(encoded);
    }

    void closeIfPushesExceedLimit() {
        if (pushed.bytes() > limitBytes()) {
            wire.close();
        }
    }

    long pushedBytes() {
        return pushed.bytes();
    }

    /** A few messages wait for a later turn. All their receivers share one copy meanwhile. */
    long sharedBytes() {
        return Math.min(pushed.bytes(), loop.turns.pushScratch.length);
    }

    long spareBytes() {
        return pushed.placesBytes();
    }

    private ByteBuf takePushed() {
        return pushed.take(wire.allocator(), loop.turns.pushScratch);
    }

    private boolean holdsPushesBack() {
        Tracker tracker = session.tracker();
        boolean isReading = tracker != null && tracker.holdsBack() && !pipeline.isFree();
        // A job that waits for all held output would wait for ever behind a stream of messages.
        return isReading || pipeline.state() == Wait.BEHIND;
    }

    /** Puts pushed messages ahead of the next replies: after RESET or HELLO the client could not read them. */
    void holdPushesFirst() {
        if (pushed.bytes() > 0 && pipeline.hasNothingInTurn() && !isOverLimit()) {
            pipeline.replies().hold(takePushed(), null);
        }
    }

    boolean isSlowSubscriber(long nowMillis) {
        return session.isSubscribed() && pushed.isSlowFor(loop.limits.ofSubscribers(), countedBytes, nowMillis);
    }

    void trim() {
        pushed.trim();
    }

    void drop() {
        pushed.drop();
        countedBytes = 0;
    }
}
