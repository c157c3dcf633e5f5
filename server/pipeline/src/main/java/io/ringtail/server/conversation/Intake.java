package io.ringtail.server.conversation;

import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.session.Session;

/**
 * Measures the work that one connection has under way, for its {@link AdmissionTicket}. When the work has ended, it
 * frees the connection's buffers unless the node has memory to spare. Confined to the event loop.
 */
final class Intake {
    /** About what a command takes beside its bytes, while it waits for other nodes. */
    private static final int COMMAND_BYTES = 512;

    /** A connection that never rests has finished most of what it has sent. */
    private static final int WORK_BYTES_MAX = 2 << 20;

    private final EventLoopContext loop;
    private final Wire wire;
    private final Session session;
    private final Input input;
    private final Pipeline pipeline;
    private final ClientBuffers buffers;
    private final AdmissionTicket ticket;

    /** Of the requests that have run since the pipeline last held no reply. */
    private long workBytes;

    Intake(EventLoopContext loop, Wire wire, ClientBuffers buffers, Runnable resume) {
        this.loop = loop;
        this.wire = wire;
        this.buffers = buffers;
        session = buffers.session;
        input = buffers.input;
        pipeline = buffers.pipeline;
        ticket = new AdmissionTicket(loop.admission, resume);
    }

    boolean isInLine() {
        return ticket.isWaiting();
    }

    /** Whether the socket must not be read. */
    boolean isWaiting() {
        return ticket.isWaiting() || input.awaitsMemory();
    }

    /** Whether the requests that have come may wait for those of other connections, while the socket is read on. */
    boolean mayGather() {
        return input.bufferedBytes() <= Arrivals.BYTES_MAX && ticket.readsFreely();
    }

    private long begunBytes() {
        return input.bufferedBytes() + wire.undecodedBytes() + session.transactionBytes();
    }

    int readBytes() {
        // A socket is read in line only when its client has closed it, and then to its end.
        return ticket.readsFreely() || isInLine()
                ? SharedReceiveBuffer.SIZE
                : AdmissionTicket.readBytes(begunBytes(), input.decoder.missingBytes());
    }

    /** Returns false, and stops reading, if the connection has to wait for others. */
    boolean tryPass() {
        if (loop.admission.hasFewConnections() || ticket.tryPass(begunBytes())) {
            return true;
        }
        wire.reads(false);
        buffers.trim();
        charge();
        return false;
    }

    /** The request that was decoded last is going to run. */
    void runs() {
        workBytes += COMMAND_BYTES + input.decoder.queryBytes() - input.bufferedBytes();
    }

    /** Tells the ticket what is under way. */
    void charge() {
        if (loop.admission.hasFewConnections() || !wire.isOpen()) {
            ticket.charge(0, false);
            return;
        }
        long unsent = wire.pendingBytes();
        long bytes = Math.min(workBytes, WORK_BYTES_MAX)
                + pipeline.turnBytes()
                + pipeline.replies().heldBytes()
                + unsent;
        if (!ticket.isWaiting()) {
            bytes += begunBytes() + Math.min(input.decoder.missingBytes(), WORK_BYTES_MAX);
        }
        boolean isThrottled = pipeline.state() == Wait.THROTTLED
                && loop.dispatcher.writeGate().isClosed();
        ticket.charge(bytes, isThrottled || (unsent == 0 && !pipeline.holdsNothing()));
    }

    /** The replies that were ready have been sent. */
    void sent() {
        if (buffers.tryForget(workBytes)) {
            workBytes = 0;
        }
        charge();
        if (!loop.admission.allowsSpareBuffers()) {
            buffers.trim();
        }
        buffers.count();
    }

    void everySecond(long nowMillis) {
        if (ticket.isWaiting()) {
            // The client is not idle.
            session.activeAt(nowMillis);
        }
        buffers.everySecond(nowMillis);
    }

    void close() {
        ticket.close();
    }
}
