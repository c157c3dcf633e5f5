package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.pipeline.HeldTurn;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.job.pipeline.TurnMember;
import io.ringtail.server.session.Session;
import java.io.IOException;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The conversation with one client: it gives the requests of its {@link Input} to its {@link Pipeline}, sends its
 * {@link Output} when a turn ends, and decides when the socket is read. Made for each {@link Wire}; confined to its
 * event loop.
 *
 * <ol>
 *   <li>Held for a client are at most: unfinished requests up to {@code client-query-buffer-limit}, and replies up to
 *       {@code client-output-buffer-limit} plus one reply; before it has authenticated far less of both. For all
 *       clients together {@code ClientMemory} has the bound.
 *   <li>A client that reads its replies is answered as fast as it reads. The requests of one that reads nothing are
 *       read on, because it may not have written all of them ({@link Wire#mayRead}).
 * </ol>
 */
public final class Conversation implements TurnMember, Arrivals.Arrival, ClientHandle.Target {
    /** Replies of one connection in one turn; requests beyond wait for the next turn. */
    private static final int TURN_REPLY_BYTES = 1 << 20;

    private final EventLoopContext loop;
    private final Wire wire;
    private final ClientHandle handle;
    private final Session session;
    private final Input input;
    private final Pipeline pipeline;
    private final Output output;
    private final ClientBuffers buffers;
    private final Intake intake;
    private final Runnable serveFromBacklog = this::serveFromBacklog;

    private ConnectionStage stage = ConnectionStage.SERVING;
    private boolean isAtTurnEnd;
    private boolean sendsAtTurnEnd;
    private boolean hasMoreToServe;
    private boolean isInBacklog;
    /** The socket has failed, so there is no later turn for the requests that have come. */
    private boolean isBroken;

    private boolean hasInputEnded;
    private boolean isStalled;
    /** The last command was answered by a push. The next one waits for the next turn, or its reply would go first. */
    private boolean hasPushedAnswer;

    public Conversation(EventLoopContext context, Wire wire, boolean authenticated) {
        this.loop = context;
        this.wire = wire;
        handle = new ClientHandle(loop, wire, this);
        session = handle.session;
        input = handle.input;
        pipeline = handle.pipeline;
        output = handle.output;
        buffers = handle.buffers;
        intake = handle.intake;
        session.authenticated(authenticated);
    }

    public Session session() {
        return session;
    }

    public void opened() {
        handle.opened();
    }

    public void closed() {
        stage = ConnectionStage.CLOSED;
        handle.closed();
    }

    @Override
    public void released() {
        handle.released();
    }

    private boolean takesRequests() {
        return stage == ConnectionStage.SERVING && pipeline.isFree();
    }

    @Override
    public boolean isServing() {
        return stage == ConnectionStage.SERVING;
    }

    @Override
    public boolean isBehind() {
        return hasMoreToServe || !pipeline.isFree();
    }

    // ---- in

    /** The most bytes that the next read should bring. */
    public int readBytes() {
        return intake.readBytes();
    }

    /** Takes bytes that the client has sent, and releases the buffer. */
    public void received(ByteBuf in) {
        try {
            if (stage != ConnectionStage.SERVING) {
                return;
            }
            loop.turns.beginTurn();
            session.activeAt(loop.turns.turnMillis());
            output.uncork();
            input.feed(in);
        } catch (OutOfMemoryError e) {
            ConnectionLog.noMemory(session);
            end();
        } finally {
            in.release();
        }
        buffers.count();
        if (takesRequests() && intake.mayGather()) {
            loop.turns.arrivals.add(this);
        } else {
            loop.turns.arrivals.serveAll();
            serveReceived();
            if (loop.turns.isOver()) {
                loop.turns.maybeEndEarly();
            }
        }
    }

    @Override
    public int preview(RequestPreview into) {
        return takesRequests() ? input.preview(into) : -1;
    }

    @Override
    public long serveArrived() {
        // A connection that was killed runs nothing more.
        if (wire.isOpen()) {
            serveReceived();
        }
        return stage == ConnectionStage.CLOSED ? 0 : pipeline.turnBytes();
    }

    private void serveReceived() {
        if (!intake.tryPass()) {
            hasMoreToServe = true;
        } else if (!takesRequests() || isInBacklog) {
            intake.charge();
            if (input.isFarBehind()) {
                wire.reads(false);
            }
        } else if (mayAnswer()) {
            serve();
            if (input.bufferedBytes() > 0
                    && input.awaitMemory(() -> stage == ConnectionStage.CLOSED, this::readAgain)) {
                wire.reads(false);
            }
        } else {
            hasMoreToServe = true;
            watchReading();
        }
    }

    /** Runs requests until there are no more, or one has to wait, or the connection has had its share of the turn. */
    private void serve() {
        joinTurn();
        loop.turns.post.inbox.drain();
        input.readLimits();
        output.holdPushesFirst();
        hasMoreToServe = false;
        loop.dispatcher.startClock();
        loop.dispatcher.section().open();
        try {
            hasMoreToServe = runRequests();
        } catch (ProtocolException e) {
            refuseInput(e);
        } finally {
            loop.dispatcher.section().close();
        }
        intake.charge();
    }

    /** Returns whether requests may be left that could run at once. */
    private boolean runRequests() throws ProtocolException {
        long beginNanos = loop.dispatcher.clockNanos();
        Request request;
        while (takesRequests() && !hasPushedAnswer && (request = input.next()) != null) {
            run(request);
            if (takesRequests()) {
                // The first request runs at once. If more have come with it, their keys are fetched together.
                input.maybePrefetch();
            }
            if (pipeline.turnBytes() >= TURN_REPLY_BYTES
                    || output.isOverLimit()
                    || loop.dispatcher.hasRunScriptsLong()
                    || (loop.turns.hasHadShare(beginNanos) && input.bufferedBytes() > 0 && !isBroken)) {
                return true;
            }
        }
        if (takesRequests() && !hasPushedAnswer) {
            pipeline.forgetFetched();
        }
        return hasPushedAnswer;
    }

    private void run(Request request) {
        intake.runs();
        String refusal = request.refusal();
        refusal = refusal == null ? handle.redirects.maybeRedirect(request) : refusal;
        if (refusal != null) {
            pipeline.replies().refuseRequest(refusal);
        } else if (!handle.pacer.holdsBack(request)) {
            pipeline.run(request);
            afterJob();
        }
    }

    private void afterJob() {
        JobState state = pipeline.state();
        boolean isPostponed = state == Wait.POSTPONED || state == Wait.IN_LINE;
        session.postponed(isPostponed);
        if (isPostponed || state == Wait.FOR_WORKER) {
            output.uncork();
            wire.reads(false);
        } else if (state == JobState.ANSWERED) {
            stage = stage == ConnectionStage.SERVING && session.isClosing() ? ConnectionStage.ENDING : stage;
            loop.blockedClients.makeOffers();
        }
    }

    @Override
    public void goOn() {
        joinTurn();
        afterJob();
        if (takesRequests()) {
            serve();
        }
        readAgain();
    }

    @Override
    public Request keep(Request request) {
        return input.keep(request);
    }

    @Override
    public void fetchAhead(Job job, IntPredicate isWritten) {
        loop.dispatcher.ahead().fetchWith(job, input.decoder, isWritten);
    }

    @Override
    public void blocked() {
        if (hasInputEnded) {
            pipeline.blocked.unblock(false);
        } else if (stage == ConnectionStage.DISMISSED) {
            pipeline.blocked.dismiss();
        }
    }

    @Override
    public void unblocked() {
        // It was not idle while it waited.
        session.activeAt(loop.turns.turnMillis());
    }

    private void refuseInput(ProtocolException error) {
        ConnectionLog.protocolError(loop, session, error);
        if (error.silent()) {
            // A browser or proxy that was made to talk to us: nothing of what it sent is run, and it learns nothing.
            end();
        } else {
            pipeline.replies().refuseInput("ERR Protocol error: " + error.getMessage());
            stage = ConnectionStage.LINGERING;
        }
    }

    /** The client says no more but may still read: what it has asked for is answered, then the connection ends. */
    public void inputEnded() {
        loop.turns.arrivals.serveAll();
        hasInputEnded = true;
        // It may be gone, and must take no element with it.
        pipeline.blocked.unblock(false);
        if (stage == ConnectionStage.LINGERING) {
            wire.close();
        } else {
            joinTurn();
        }
    }

    /** The socket cannot be read any more. What the client has sent before is run. */
    public void inputFailed(Throwable cause) {
        loop.turns.arrivals.serveAll();
        failed(cause);
    }

    // ---- out

    @Override
    public void joinTurn() {
        if (!isAtTurnEnd) {
            isAtTurnEnd = true;
            loop.turns.atTurnEnd(this);
        }
    }

    @Override
    public void answeredByPush() {
        hasPushedAnswer = true;
    }

    @Override
    public boolean acknowledgesWrites() {
        return pipeline.acknowledgesWrites();
    }

    @Override
    public void refuse(String error) {
        pipeline.refuseTurn(error);
    }

    @Override
    public void endTurn(@Nullable HeldTurn turn) {
        isAtTurnEnd = false;
        hasPushedAnswer = false;
        if (stage == ConnectionStage.CLOSED || pipeline.state() == JobState.Stage.ON_WORKER) {
            output.closeIfPushesExceedLimit();
            return;
        }
        if (!buffers.staysWithinLimits() || !wire.isOpen()) {
            return;
        }
        output.endTurn(turn);
        if (stage == ConnectionStage.SERVING && hasInputEnded && pipeline.isFree() && !hasMoreToServe) {
            stage = ConnectionStage.ENDING;
        }
        if (stage != ConnectionStage.SERVING) {
            closeWhenSent();
        } else {
            if (hasMoreToServe && !isInBacklog && mayAnswer()) {
                isInBacklog = true;
                loop.turns.backlog.add(serveFromBacklog);
            }
            if (pipeline.replies().holdsMany()) {
                wire.reads(false);
            }
            watchReading();
        }
        intake.sent();
    }

    @Override
    public void repliesChanged() {
        if (!sendsAtTurnEnd) {
            sendsAtTurnEnd = true;
            loop.turns.atTurnEndSendReady(this);
        }
    }

    @Override
    public void sendReady() {
        sendsAtTurnEnd = false;
        boolean maySend = stage != ConnectionStage.CLOSED && buffers.staysWithinLimits() && wire.isOpen();
        if (!maySend || !output.sendReady(input.bufferedBytes() > 0)) {
            return;
        }
        intake.sent();
        if (!wire.mayRead()) {
            wire.watchReading();
        }
        if (stage != ConnectionStage.SERVING) {
            closeWhenSent();
        }
        readAgain();
    }

    private void closeWhenSent() {
        if (pipeline.holdsNothing() && (stage != ConnectionStage.DISMISSED || pipeline.isFree())) {
            wire.closeWhenSent(stage == ConnectionStage.LINGERING && !hasInputEnded);
        }
    }

    private void serveFromBacklog() {
        isInBacklog = false;
        try {
            if (wire.isOpen()) {
                serveMore();
                readAgain();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            failed(e);
        }
    }

    private void serveMore() {
        if (takesRequests()) {
            loop.turns.beginTurn();
            serve();
        }
    }

    @Override
    public boolean takesReplies() {
        return wire.mayRead();
    }

    private boolean mayAnswer() {
        return wire.mayAnswer(input.bufferedBytes()) && !intake.isInLine();
    }

    /** Replies can be sent again, or are kept. */
    @Override
    public void answerOn() {
        buffers.count();
        intake.charge();
        if (!isStalled) {
            if (hasMoreToServe && mayAnswer()) {
                serveMore();
            }
            readAgain();
        }
    }

    private void watchReading() {
        if (!wire.mayRead()) {
            wire.reads(false);
            wire.watchReading();
        }
    }

    private void readAgain() {
        if (takesRequests()
                && !isStalled
                && !(hasMoreToServe && input.isFarBehind() && mayAnswer())
                && !intake.isWaiting()
                && !pipeline.replies().holdsMany()
                && !hasInputEnded
                && wire.mayRead()) {
            wire.reads(true);
        }
    }

    @Override
    public boolean stall() {
        if (isStalled || stage == ConnectionStage.CLOSED) {
            return false;
        }
        isStalled = true;
        wire.reads(false);
        return true;
    }

    @Override
    public void unstall() {
        isStalled = false;
        if (hasMoreToServe) {
            serveMore();
        }
        readAgain();
    }

    // ---- the end

    @Override
    public void dismiss() {
        if (stage == ConnectionStage.SERVING) {
            stage = ConnectionStage.DISMISSED;
            pipeline.blocked.dismiss();
            joinTurn();
        }
    }

    @Override
    public void end() {
        stage = stage == ConnectionStage.CLOSED ? stage : ConnectionStage.ENDING;
        wire.close();
    }

    @Override
    public void failed(Throwable cause) {
        boolean hasRunnable = hasMoreToServe && wire.isOpen() && wire.mayAnswer(input.bufferedBytes());
        if (cause instanceof IOException && !isBroken && hasRunnable) {
            // A client may send a pipeline and go away. This task comes before the one that tells of the closing.
            isBroken = true;
            loop.turns.execute(this::serveMore);
        }
        // Before logging, so that no client waits for one that fails to write its log.
        wire.close();
        ConnectionLog.failed(session, cause);
    }
}
