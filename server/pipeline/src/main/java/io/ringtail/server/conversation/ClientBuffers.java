package io.ringtail.server.conversation;

import io.ringtail.cluster.memory.MemoryBudget;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.job.pipeline.PipelineBuffers;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.session.Session;
import org.slf4j.LoggerFactory;

/**
 * Counts the requests and replies that are held for one client, and closes the connection of a client that holds too
 * much: the output buffer limit and the client eviction of Redis. Confined to the event loop.
 */
final class ClientBuffers {

    private static final long IDLE_MILLIS = 2000;

    /** What the small tables of a pipeline keep at most, however long the pipeline was. */
    private static final int TABLE_BYTES_MAX = 64 << 10;

    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LoggerFactory.getLogger(ClientBuffers.class));

    /** The conversation. */
    interface Owner {
        /** False once the connection is going to be closed. */
        boolean isServing();

        /** Whether requests that come now have to wait. */
        boolean isBehind();

        /** Closes the connection at once. */
        void end();
    }

    final Session session;
    final Input input;
    final Pipeline pipeline;

    private final EventLoopContext loop;
    private final PipelineBuffers ofJobs;
    private final Output output;
    private final Owner owner;

    /** What is held outside of the decoder, as the loop's memory knows it. */
    private long countedBytes;

    /** The part of that which trimming does not free. Other threads may read an old value. */
    private long heldBytes;

    /** An estimate of the tables that have grown with the longest pipeline since the last trimming. */
    private long tableBytes;

    private int decoderBytes;

    private boolean isReleased;

    ClientBuffers(EventLoopContext loop, Session session, Input input, Pipeline pipeline, Output output, Owner owner) {
        this.loop = loop;
        this.session = session;
        this.input = input;
        this.pipeline = pipeline;
        this.output = output;
        this.owner = owner;
        ofJobs = new PipelineBuffers(pipeline);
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
        long idleMillis = nowMillis - session.activeMillis();
        if (idleMillis >= IDLE_MILLIS || !loop.admission.allowsSpareBuffers()) {
            trim();
        }
        count();
        if (output.isSlowSubscriber(nowMillis)) {
            closeOverLimit();
        }
        if (owner.isServing() && pipeline.isFree() && pipeline.holdsNothing() && idleMillis >= IDLE_MILLIS) {
            idle(idleMillis);
        }
    }

    /** Lets go of work of this size. Returns false, and does nothing, if the work has not ended. */
    boolean tryForget(long workBytes) {
        if (!ofJobs.isResting()) {
            return false;
        }
        tableBytes = Math.clamp(workBytes, tableBytes, TABLE_BYTES_MAX);
        ofJobs.forgetAnswered();
        return true;
    }

    /** Frees the buffers that are kept only for later requests. Not while a request runs. */
    void trim() {
        input.trim();
        output.trim();
        if (ofJobs.isResting()) {
            ofJobs.trim();
            tableBytes = 0;
        }
    }

    long heldBytes() {
        return heldBytes;
    }

    /** Ends a connection that is idle for longer than it may. */
    private void idle(long idleMillis) {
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
        long held = output.count()
                - output.sharedBytes()
                + pipeline.requestBytes()
                + session.keptBytes()
                + input.undecodedBytes();
        long bytes = held + tableBytes + ofJobs.spareBytes() + output.spareBytes();
        // The decoder asks before it grows for one request, but not for many requests behind one that waits.
        boolean pilesUp = input.decoder.capacityBytes() > decoderBytes && owner.isBehind();
        boolean hasGrown = held > heldBytes || pilesUp;
        decoderBytes = owner.isBehind() ? input.decoder.capacityBytes() : 0;
        heldBytes = held;
        loop.memory.add(bytes - countedBytes);
        countedBytes = bytes;
        MemoryBudget budget = loop.clientMemory.budget();
        if (!hasGrown || budget.hasRoomFor(0)) {
            return;
        }
        // A client of another loop gives way too late if thousands of sockets are read meanwhile.
        boolean isUrgent = pilesUp
                && input.bufferedBytes() > Arrivals.BYTES_MAX
                && !loop.admission.hasFewConnections()
                && !budget.hasRoomFor(-budget.limitBytes() / 16);
        if (isUrgent
                || !loop.clientMemory.hasLargestGiveWay(
                        session, session.connection().heldBytes())) {
            giveWay(budget.refusal(0));
        }
    }

    /** Frees the memory of the client: its request is refused if that is enough, and otherwise it is closed. */
    void giveWay(String error) {
        if (!owner.isServing()) {
            return;
        }
        int buffered = input.bufferedBytes();
        if (buffered > output.countedBytes()) {
            input.decoder.refuse(error);
            if (!input.isFarBehind()
                    && (input.bufferedBytes() < buffered || (!owner.isBehind() && buffered > heldBytes))) {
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
        // The loop hears of the closing only after it has read all other sockets.
        release();
        if (pipeline.state() != JobState.READY) {
            input.decoder.release();
            input.trim();
        }
    }

    /** The client is gone, and nothing is counted for it any more. */
    void release() {
        isReleased = true;
        loop.memory.add(-countedBytes);
        countedBytes = 0;
        heldBytes = 0;
    }
}
