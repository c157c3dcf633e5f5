package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.path.CommandErrors;
import io.ringtail.server.command.path.Outcome;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs commands beside a client's connection, in a session of their own: commands forwarded by another node, commands
 * of a pipeline that wait for other nodes, traced commands, and reads that are repeated. Their replies are passed on
 * when a client's replies would go out: when the log is durable and enough replicas have accepted the writes.
 *
 * <p>Made for each such run. Confined to the event loop.
 */
final class SideRun implements Connection, TurnMember, HeldReply.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(SideRun.class);

    private static final String NO_MEMORY = "-OOM the command was carried out, but there is no memory for its reply\r\n";

    private static final long RETRY_MILLIS = 1;
    private static final long PAUSED_RETRY_MILLIS = 20;

    /** What is run, and who is told. */
    interface Task {
        /** Runs it, or begins to; called again when what it has waited for is here. */
        Outcome run(Session session, ReplyWriter reply);

        /** How many replies {@link #run} writes. */
        default int replyCount() {
            return 1;
        }

        /** What a worker is to run, if it has to wait for this node's disk; null where none can. */
        default @Nullable Request forWorker() {
            return null;
        }

        /** It is over; {@code replies} are the receiver's. Not from within {@link SideRun#begin}. */
        void answered(byte[] replies);
    }

    private final EventLoopContext context;
    private final Session session;
    private final Task task;
    private final ReplyWriter reply;
    private @Nullable HeldReply held;
    private boolean answered;
    private int holds;

    /**
     * @param peer who asks, for people
     * @param protocolVersion of the replies
     */
    SideRun(EventLoopContext context, String peer, int database, int protocolVersion, Task task) {
        this.context = context;
        this.task = task;
        this.session = new Session(0, this, peer, peer, false, context.turnMillis());
        session.authenticated(true);
        session.loopIndex(context.post.index());
        session.database(database);
        session.protocolVersion(protocolVersion);
        reply = new ReplyWriter(context.clientMemory.forReplies(session));
        reply.protocolVersion(protocolVersion);
    }

    /** For its levels, its transaction and the like to be set. */
    Session session() {
        return session;
    }

    /** Runs it, in the turn that goes on or one that begins now. */
    void begin() {
        context.beginTurn();
        context.dispatcher.startClock();
        session.state().attempt.replyIndex = 0;
        Outcome outcome;
        try {
            outcome = task.run(session, reply);
        } catch (RuntimeException | OutOfMemoryError e) {
            // Only the client of this run is concerned, and it gets an error.
            LOG.error("a command of {} failed", session.peer(), e);
            fail("ERR internal error");
            return;
        }
        switch (outcome) {
            case ANSWERED -> end();
            case AWAITED -> {}
            case POSTPONED, BEHIND -> context.loop.schedule(
                    this::begin, context.services.pause().isActive() ? PAUSED_RETRY_MILLIS : RETRY_MILLIS, TimeUnit.MILLISECONDS);
            case NEEDS_WORKER -> submit();
            case BESIDE, WAITS, MAY_WAIT ->
                    throw new IllegalStateException("a command that is run beside a connection is " + outcome);
        }
    }

    private void end() {
        answered = true;
        // Nobody asks for it again, and it counts as memory of clients.
        context.dispatcher.forgetFetched(session);
        context.atTurnEnd(this);
    }

    private void submit() {
        Request work = task.forWorker();
        if (work == null) {
            fail("ERR this command has to wait for the disk of a node that cannot");
            return;
        }
        boolean taken = context.workers.submit(session, work, reply, new WorkerPool.Completion() {
            @Override
            public void done(Outcome outcome, long position) {
                context.loop.execute(() -> workDone(outcome, position));
            }

            @Override
            public void refused(WriteRefusedException refusal) {
                context.loop.execute(() -> fail(CommandErrors.writeRefused(refusal)));
            }
        });
        if (!taken) {
            fail("ERR too many commands wait for the disk");
        }
    }

    private void workDone(Outcome outcome, long position) {
        context.beginTurn();
        context.needDurable(position);
        session.wrote(false);
        if (outcome == Outcome.ANSWERED) {
            end();
        } else {
            begin();
        }
    }

    private void fail(String error) {
        reply.rollback(0);
        for (int i = 0; i < task.replyCount(); i++) {
            reply.error(error);
        }
        end();
    }

    @Override
    public void runAgainSoon() {
        EventLoopLoop.execute(context.loop, this::runAgain);
    }

    @Override
    public void runAgain() {
        begin();
    }

    @Override
    public void refuse(WriteRefusedException refusal) {
        if (answered && session.wrote()) {
            reply.rollback(0);
            for (int i = 0; i < task.replyCount(); i++) {
                reply.error(CommandErrors.writeRefused(refusal));
            }
        }
    }

    @Override
    public void endTurn(@Nullable HeldTurn turn) {
        if (!answered) {
            return;
        }
        ByteBuf out = reply.drain(PooledByteBufAllocator.DEFAULT);
        if (out == null) {
            throw new IllegalStateException("a command has no reply");
        }
        WriteGroup group = session.state().unsettled.takeGroup();
        HeldReply now = new HeldReply(this, out, task.replyCount(), group, null);
        held = now;
        if (turn != null) {
            turn.add(now);
        }
        if (now.isReady()) {
            heldChanged();
        }
    }

    @Override
    public void heldChanged() {
        context.atTurnEndSendReady(this);
    }

    @Override
    public void heldGrew(int bytes) {
        throw new IllegalStateException("a command that is run beside a connection shows no reads that may be repeated");
    }

    /** Its errors count when they reach a client's connection. */
    @Override
    public void heldReplaced(Access access, byte[] reply, int offset) {}

    @Override
    public void sendReady() {
        HeldReply ready = held;
        if (ready == null || !ready.isReady() || holds > 0) {
            return;
        }
        ByteBuf out = ready.take(PooledByteBufAllocator.DEFAULT);
        byte[] bytes;
        try {
            bytes = new byte[out.readableBytes()];
            out.readBytes(bytes);
        } finally {
            out.release();
        }
        held = null;
        task.answered(bytes);
    }

    /** Another node has carried it out: that is the reply. */
    @Override
    public void answerForwarded(byte[] array, int offset, int size) {
        task.answered(Arrays.copyOfRange(array, offset, offset + size));
    }

    @Override
    public void failed(Throwable cause) {
        LOG.error("a command of {} failed when it was to be answered", session.peer(), cause);
        if (held != null) {
            held = null;
            String error = cause instanceof OutOfMemoryError ? NO_MEMORY : "-ERR internal error\r\n";
            task.answered(error.repeat(task.replyCount()).getBytes(StandardCharsets.US_ASCII));
        }
    }

    @Override
    public boolean stall() {
        return false;
    }

    @Override
    public void unstall() {}

    // ---- as a connection: there is none of its own

    @Override
    public void trace(Request request) {
        throw new IllegalStateException("a command that is run beside a connection is to be traced");
    }

    @Override
    public void runParts(Parts parts) {
        PartedCommand.run(context, session, parts);
    }

    @Override
    public Runnable holdOutput() {
        holds++;
        return () -> EventLoopLoop.execute(context.loop, () -> {
            holds--;
            heldChanged();
        });
    }

    @Override
    public void kill() {}

    @Override
    public void push(byte[] encoded) {}

    @Override
    public void resume() {}

    @Override
    public long outputBytes() {
        return 0;
    }

    @Override
    public int queryBytes() {
        return 0;
    }

    @Override
    public int queryCapacityBytes() {
        return 0;
    }

    @Override
    public long heldBytes() {
        return 0;
    }

    @Override
    public void giveWay(String error) {}
}
