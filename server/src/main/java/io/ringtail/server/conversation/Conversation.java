package io.ringtail.server.conversation;

import io.netty.buffer.ByteBuf;
import io.ringtail.cluster.execution.Unsettled;
import io.ringtail.cluster.quorum.WriteGroup;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.ProtocolException;
import io.ringtail.protocol.ProtocolLimits;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.protocol.RequestDecoder;
import io.ringtail.protocol.RequestPreview;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.Taking;
import io.ringtail.server.command.path.CommandErrors;
import io.ringtail.server.command.path.ErrorReplies;
import io.ringtail.server.command.path.Outcome;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.loop.RateLimitedLog;
import io.ringtail.server.loop.SharedReceiveBuffer;
import io.ringtail.server.metrics.ErrorCounts.Access;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.ReplyMode;
import io.ringtail.server.session.Session;
import io.ringtail.server.session.Tracker;
import io.ringtail.server.session.Transaction;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conversation with one client: its bytes go to the decoder, its requests to the dispatcher one after the other,
 * its replies into one buffer that the turn's end sends.
 *
 * <p>Made for each {@link Wire}. Confined to the connection's event loop, except the methods of
 * {@link Connection}. Long because a connection is one state machine, whose transitions are easier to check side by
 * side.
 *
 * <ol>
 *   <li>Requests are run in order, but for those that are carried out {@linkplain SideBySide side by side}. While one is on a worker or postponed ({@link State}), those behind it wait in the decoder, and the socket
 *       is not read.
 *   <li>{@code reply} belongs to the worker from {@link #endTurn}, which gives it away empty, to the worker's completion.
 *   <li>Held for a client are at most: unfinished requests up to {@code client-query-buffer-limit}, replies up to {@code
 *       client-output-buffer-limit} plus one reply; before it has authenticated far less of both. For all clients together {@link ClientMemory} has the bound.
 *   <li>A client that reads its replies is answered as fast as it reads; of one that reads nothing requests are read
 *       on, for it may not have written all of them ({@link Wire#mayRead}).
 * </ol>
 */
public final class Conversation implements Connection, TurnMember, HeldReply.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(Conversation.class);
    private static final RateLimitedLog WARNINGS = new RateLimitedLog(LOG);

    /** Replies of one connection in one turn; requests beyond wait for the next turn. */
    private static final int TURN_REPLY_BYTES = 1 << 20;

    /** Bytes of requests behind one that waits for other nodes, before the connection is no longer read. */
    private static final int MAX_BEHIND_BYTES = 256 * 1024;

    /** Requests that need more than this wait when there is no memory. */
    private static final int WAITING_BYTES = 256 << 10;

    private static final int QUEUED_BYTES_MAX = 1024;
    private static final long MEMORY_WAIT_NANOS = 2_000_000_000L;
    private static final int MEMORY_LOOK_MILLIS = 10;

    /** Pushed bytes on their way to the event loop. */
    private static final int MAX_PUSHED_BYTES = 64 << 20;

    private enum State {
        /** Requests are run as they come. */
        SERVING,
        /** The request in {@code waiting} goes to a worker at the turn's end. */
        FOR_WORKER,
        /** A worker has the request, and the reply writer. */
        ON_WORKER,
        /** The request in {@code awaiting} waits for other nodes. */
        AWAITING,
        /** {@code CLIENT PAUSE} holds back the request in {@code waiting}. */
        POSTPONED,
        /** No more requests are run: the connection ends when its replies are sent. */
        ENDING,
        CLOSED
    }

    private final EventLoopContext context;
    private final Wire wire;
    private final RequestDecoder decoder = new RequestDecoder(ProtocolLimits.UNAUTHENTICATED, new InputMemory());
    private final Request request = new Request();
    private final ReplyMemory replyMemory;
    private final ReplyWriter reply;
    private final AtomicInteger pushedBytes = new AtomicInteger();
    private final PushedMessages pushed = new PushedMessages();
    private final Session session;
    private State state = State.SERVING;
    private @Nullable Request waiting;
    /** While ON_WORKER: the request that is run. */
    private @Nullable Request working;
    /** While AWAITING: the request, still in the decoder's buffer until more is fed to it. */
    private @Nullable Request awaiting;
    /** While AWAITING: that is for all replies before it to have gone out. */
    private boolean behind;

    private boolean goesOnSoon;
    /** Commands that wait for other nodes; null before the first that does while others have come behind it. */
    private @Nullable SideBySide beside;

    /** While AWAITING: the command that waits for elements, if that is what it waits for. */
    private @Nullable BlockedCommand blocked;

    private final TurnReads turnReads;
    private final HeldReplies held = new HeldReplies();
    private boolean readyAtTurnEnd;
    private boolean atTurnEnd;
    private boolean authenticatedLimits;
    private boolean moreToServe;
    private boolean inputEnded;
    private boolean stalled;
    private boolean awaitsMemory;
    private int answeredInTurn;
    /** The last command was answered by a push. The next one waits for the next turn, or its reply would go first. */
    private boolean hasPushedAnswer;
    private boolean sendsPushedSoon;
    /** A protocol error was answered, which the client may see only after it has sent all it wanted to. */
    private boolean lingers;

    /** Bytes of replies and of requests that wait outside of the decoder, as the loop's memory knows them. */
    private long countedBytes;

    private volatile long outputBytes;

    /** What the decoder holds is this loop's. */
    private final class InputMemory implements BufferMemory {
        @Override
        public @Nullable String refusal(long bytes) {
            return context.clientMemory.refusal(session, heldBytes(), bytes);
        }

        @Override
        public void add(long bytes) {
            context.memory.add(bytes);
        }
    }

    public Conversation(EventLoopContext context, Wire wire, boolean authenticated) {
        this.context = context;
        this.wire = wire;
        long id = context.services.sessions().nextId();
        session = new Session(id, this, wire.peer(), wire.local(), wire.isLoopback(), System.currentTimeMillis());
        session.authenticated(authenticated);
        session.loopIndex(context.post.index());
        replyMemory = new ReplyMemory(context.clientMemory.forReplies(session), context.clientMemory.budget(), context.services.table());
        reply = new ReplyWriter(replyMemory);
        turnReads = new TurnReads(session);
    }

    public Session session() {
        return session;
    }

    /** The client is there. */
    public void opened() {
        context.services.sessions().add(session);
        context.add(this);
    }

    /** The client is gone. */
    public void closed() {
        boolean workerHasIt = state == State.ON_WORKER;
        if (!workerHasIt) {
            context.dispatcher.abandon(session);
        }
        if (blocked != null) {
            blocked.leave();
        }
        state = State.CLOSED;
        waiting = null;
        awaiting = null;
        held.drop();
        pushed.drop();
        context.services.sessions().remove(session);
        context.remove(this);
        context.memory.add(-countedBytes);
        countedBytes = 0;
        outputBytes = 0;
        decoder.release();
        if (!workerHasIt) {
            reply.release();
            session.endTransaction();
            context.services.messaging().forget(session);
        }
    }

    // ---- in

    /** Takes bytes that the client has sent, and releases the buffer. */
    public void received(ByteBuf in) {
        try {
            if (state == State.ENDING || state == State.CLOSED) {
                return;
            }
            context.beginTurn();
            int bytes = in.readableBytes();
            session.received(bytes, context.turnMillis());
            context.dispatcher.threadMetrics().received(bytes);
            if (awaiting == request) {
                awaiting = decoder.take(request);
            }
            decoder.feed(in);
        } catch (OutOfMemoryError e) {
            WARNINGS.warn("closed {}: there is no memory for what it sends", session.peer());
            state = State.ENDING;
            wire.close();
        } finally {
            in.release();
        }
        countMemory();
        if (state == State.SERVING && decoder.bufferedBytes() <= Arrivals.BYTES_MAX) {
            context.arrivals.add(this);
        } else {
            context.arrivals.serveAll();
            serveReceived();
        }
    }

    /** Looks at the request that runs next; false when there is none with a key. */
    boolean preview(RequestPreview into) {
        if (state != State.SERVING) {
            return false;
        }
        decoder.preview(into);
        return into.count() > 0;
    }

    /** Returns the bytes of replies that wait for the turn's end. A connection that was killed runs nothing more. */
    long serveArrived() {
        if (wire.isOpen()) {
            serveReceived();
        }
        // The replies are a worker's while it runs a command.
        return state == State.SERVING ? reply.size() : 0;
    }

    private void serveReceived() {
        if (state == State.SERVING) {
            if (mayAnswer()) {
                serve();
                awaitMemory();
                return;
            }
            moreToServe = true;
            if (!wire.mayRead()) {
                wire.reads(false);
                wire.watchReading();
            }
        } else if (decoder.bufferedBytes() > MAX_BEHIND_BYTES) {
            wire.reads(false);
        }
    }

    /**
     * Has a large request that has begun wait for memory, if there is none for more of it now. Who waits in vain asks
     * for it all the same, and may be refused.
     */
    private void awaitMemory() {
        int growth = decoder.growthAhead(SharedReceiveBuffer.SIZE);
        if (growth > WAITING_BYTES && !awaitsMemory && !findsMemory(growth)) {
            awaitsMemory = true;
            wire.reads(false);
            long deadlineNanos = System.nanoTime() + MEMORY_WAIT_NANOS;
            lookForMemory(growth, deadlineNanos);
        }
    }

    /**
     * Takes the memory for what is read next, if clients may have it and the heap has it: large values that are flushed
     * or compacted have their moments there.
     */
    private boolean findsMemory(int growth) {
        if (!context.clientMemory.budget().hasRoomFor(growth)) {
            return false;
        }
        try {
            decoder.makeRoomAhead(SharedReceiveBuffer.SIZE);
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    private void lookForMemory(int growth, long deadlineNanos) {
        context.loop.schedule(
                () -> {
                    if (state == State.CLOSED) {
                        return;
                    }
                    boolean found = findsMemory(growth);
                    if (!found && System.nanoTime() - deadlineNanos <= 0) {
                        lookForMemory(growth, deadlineNanos);
                        return;
                    }
                    if (!found && context.clientMemory.budget().hasRoomFor(growth)) {
                        decoder.refuse("OOM there is no memory for a request of this size now");
                    }
                    awaitsMemory = false;
                    readAgain();
                },
                MEMORY_LOOK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Runs requests until there are no more, or one has to wait, or the turn's replies are many enough. */
    private void serve() {
        joinTurn();
        context.post.inbox.drain();
        if (session.isAuthenticated() != authenticatedLimits || authenticatedLimits) {
            readLimits();
        }
        if (pushed.bytes() > 0 && reply.size() == 0 && state == State.SERVING && !overOutputLimit()) {
            // Ahead of the replies: after RESET or HELLO the client could not read them.
            hold(new HeldReply(this, takePushed(), 0, null, null), null);
        }
        moreToServe = false;
        context.dispatcher.startClock();
        try {
            // The first request is run at once; if more have come with it, their keys are fetched together.
            while (state == State.SERVING && !hasPushedAnswer && decoder.next(request)) {
                session.announced(false);
                session.state().nextCommand();
                String refusal = request.refusal();
                if (refusal == null) {
                    run(request);
                } else {
                    refuse(refusal);
                }
                if (state == State.SERVING) {
                    context.dispatcher.lookAhead(decoder, session);
                }
                if (reply.size() >= TURN_REPLY_BYTES || overOutputLimit() || context.dispatcher.hasRunScriptsLong()) {
                    moreToServe = true;
                    return;
                }
            }
            moreToServe = hasPushedAnswer;
            if (state == State.SERVING) {
                context.dispatcher.forgetFetched(session);
            }
        } catch (ProtocolException e) {
            protocolError(String.valueOf(e.getMessage()));
        }
    }

    /** Answers a request that was too large to be kept. */
    private void refuse(String error) {
        int mark = reply.mark();
        Transaction transaction = session.transaction();
        if (transaction != null) {
            transaction.fail();
        }
        answerError(error, Access.NONE);
        answered(mark);
    }

    /** For errors that no dispatcher has written and counted. */
    private void answerError(String error, Access access) {
        context.services.metrics().errors.count(error, access);
        reply.error(error);
    }

    /** A request that is to be run later, in memory of its own. */
    private Request keep(Request next) {
        return next == request ? decoder.take(next) : next;
    }

    private void readLimits() {
        authenticatedLimits = session.isAuthenticated();
        decoder.limits(authenticatedLimits ? context.limits.protocol() : ProtocolLimits.UNAUTHENTICATED);
    }

    private void run(Request next) {
        if (beside != null && beside.isBusy()) {
            int slot = context.dispatcher.slotToRunBeside(session, next);
            if (beside.takes(slot) && !held.areMany()) {
                runBeside(next, slot);
            } else {
                waitBehind(next);
            }
            return;
        }
        int mark = reply.mark();
        boolean replies = session.replyMode() == ReplyMode.ON;
        session.state().attempt.replyIndex = replies ? answeredInTurn : -1;
        session.state().attempt.showsReads = replies && turnReads.takesNext();
        session.state().attempt.mayRunBeside = replies && decoder.bufferedBytes() > 0;
        int shownBefore = session.state().unsettled.shownInTurn();
        replyMemory.begins(next);
        Outcome outcome = context.dispatcher.run(session, next, reply);
        if (replyMemory.ended(outcome == Outcome.ANSWERED)) {
            reply.rollback(mark);
            session.state().unsettled.unshow(shownBefore);
            postpone(keep(next));
            return;
        }
        if (outcome == Outcome.BESIDE && context.dispatcher.isFollowedInItsSlot(decoder, session, next)) {
            // Which would have to wait for it.
            session.state().attempt.mayRunBeside = false;
            outcome = context.dispatcher.run(session, next, reply);
        }
        switch (outcome) {
            case ANSWERED -> {
                if (session.state().unsettled.shownInTurn() > shownBefore) {
                    turnReads.add(next, answeredInTurn);
                }
                answered(mark);
                if (next == request && state == State.SERVING && decoder.bufferedBytes() > 0) {
                    replyMemory.begins(request);
                    answeredInTurn += context.dispatcher.runLike(session, request, decoder, reply);
                    replyMemory.forget();
                }
                context.usher.makeOffers();
            }
            case WAITS, MAY_WAIT -> block(next.copy(), outcome == Outcome.WAITS);
            case NEEDS_WORKER -> {
                waiting = keep(next);
                state = State.FOR_WORKER;
                wire.reads(false);
            }
            case POSTPONED -> postpone(keep(next));
            case AWAITED -> {
                awaiting = next;
                state = State.AWAITING;
                if (decoder.bufferedBytes() > 0) {
                    context.dispatcher.fetchAhead(decoder, session);
                }
            }
            case BEHIND -> waitBehind(next);
            case BESIDE -> {
                int slot = context.dispatcher.slotToRunBeside(session, next);
                // Replies that are not held yet go first.
                if (slot < 0 || reply.size() > 0) {
                    waitBehind(next);
                } else {
                    runBeside(next, slot);
                }
            }
        }
    }

    private void block(Request kept, boolean isTried) {
        Taking taking = Objects.requireNonNull(context.services.table().require(kept).taking());
        BlockedCommand command = new BlockedCommand(context, session, taking, kept);
        context.dispatcher.forgetFetched(session);
        blocked = command;
        awaiting = kept;
        state = State.AWAITING;
        if (inputEnded) {
            command.unblock(false);
        }
        command.begin(isTried);
    }

    @Override
    public boolean mayWait() {
        return true;
    }

    @Override
    public void unblock(boolean withError) {
        if (!context.loop.inEventLoop()) {
            context.loop.execute(() -> unblock(withError));
        } else if (blocked != null) {
            blocked.unblock(withError);
        }
    }

    private void waitBehind(Request next) {
        awaiting = next;
        behind = true;
        state = State.AWAITING;
        if (held.isEmpty() && reply.size() == 0) {
            goOnSoon();
        }
    }

    private void runBeside(Request next, int slot) {
        if (beside == null) {
            beside = new SideBySide(context, session);
        }
        context.dispatcher.announce(session, next);
        HeldReply toCome = HeldReply.toCome(this);
        hold(toCome, null);
        beside.begin(next.copy(), slot, toCome);
    }

    /** What was behind others goes on in a moment: they have no replies that could be waited for. */
    private void goOnSoon() {
        if (!goesOnSoon) {
            goesOnSoon = true;
            context.loop.schedule(
                    () -> {
                        goesOnSoon = false;
                        goOnBehind();
                    },
                    1,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void goOnBehind() {
        if (behind && state == State.AWAITING && held.isEmpty()) {
            behind = false;
            runAgain();
        }
    }

    @Override
    public void runAgainSoon() {
        EventLoopLoop.execute(context.loop, this::runAgain);
    }

    @Override
    public void runAgain() {
        Request again = awaiting;
        if (state != State.AWAITING || again == null) {
            return;
        }
        awaiting = null;
        state = State.SERVING;
        context.beginTurn();
        context.dispatcher.startClock();
        try {
            run(again);
            goOn();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Called by whoever has brought the last record, and brings others theirs: this connection alone is broken.
            failed(e);
        }
    }

    @Override
    public void answerForwarded(byte[] array, int offset, int size) {
        if (state != State.AWAITING) {
            return;
        }
        if (awaiting != null && (array[offset] == '-' || session.transaction() != null)) {
            Command command = context.services.table().resolve(awaiting);
            ErrorReplies.delivered(context.services.metrics().errors, command, array, offset);
        }
        awaiting = null;
        state = State.SERVING;
        context.beginTurn();
        if (blocked != null) {
            // It was not idle while it waited.
            session.received(0, context.turnMillis());
            blocked = null;
        }
        context.dispatcher.forwarded(session, array, offset);
        int mark = reply.mark();
        reply.raw(array, offset, size);
        answered(mark);
        goOn();
    }

    @Override
    public void trace(Request request) {
        TracedCommand.run(context, session, request);
    }

    @Override
    public void runParts(Parts parts) {
        PartedCommand.run(context, session, parts);
    }

    /** After a request that has waited, those behind it. */
    private void goOn() {
        joinTurn();
        if (state == State.SERVING) {
            serve();
        }
        readAgain();
    }

    private void answered(int mark) {
        answeredInTurn++;
        if (session.replyMode() != ReplyMode.ON) {
            switch (session.replyMode()) {
                case SKIP_THIS -> session.replyMode(ReplyMode.SKIP_NEXT);
                case SKIP_NEXT -> session.replyMode(ReplyMode.ON);
                default -> {}
            }
            reply.rollback(mark);
            answeredInTurn--;
        }
        if (session.isAuthenticated() != authenticatedLimits) {
            readLimits();
        }
        if (session.isClosing()) {
            state = State.ENDING;
        }
    }

    private void protocolError(String message) {
        context.services.metrics().protocolErrors.increment();
        if (message.contains("query buffer limit")) {
            context.services.metrics().queryLimitDisconnections.increment();
        }
        WARNINGS.warn("protocol error from {}: {}", session.peer(), message);
        if (message.startsWith("HTTP")) {
            // A browser or proxy that was made to talk to us: nothing of what it sent is run, and it learns nothing.
            state = State.ENDING;
            wire.close();
            return;
        }
        answerError("ERR Protocol error: " + message, Access.NONE);
        state = State.ENDING;
        lingers = true;
    }

    private long outputLimit() {
        if (session.isSubscribed()) {
            return context.limits.ofSubscribers().hardBytes();
        }
        return session.isAuthenticated()
                ? context.limits.outputBytes()
                : Math.min(Limits.UNAUTHENTICATED_OUTPUT_BYTES, context.limits.outputBytes());
    }

    private long unsentBytes() {
        return pushed.bytes() + held.bytes() + wire.pendingBytes();
    }

    private boolean overOutputLimit() {
        return reply.size() + unsentBytes() > outputLimit();
    }

    /**
     * Tells what is held for the client beside its decoder; when that has grown, and is too much of all clients
     * together, the largest has to give way.
     */
    private void countMemory() {
        if (state == State.CLOSED) {
            return;
        }
        long output = unsentBytes();
        outputBytes = output;
        long bytes = output + bytesOf(waiting) + bytesOf(working) + bytesOf(awaiting) + transactionBytes();
        long grown = bytes - countedBytes;
        if (grown == 0) {
            return;
        }
        context.memory.add(grown);
        countedBytes = bytes;
        if (grown > 0 && !context.clientMemory.budget().hasRoomFor(0) && !context.clientMemory.hasLargestGiveWay(session, heldBytes())) {
            giveWayNow(context.clientMemory.budget().refusal(0));
        }
    }

    /** Of a request that waits, the memory that is its own. */
    private long bytesOf(@Nullable Request request) {
        return request == null || request == this.request ? 0 : request.array().length;
    }

    @Override
    public long heldBytes() {
        return outputBytes + decoder.bufferedBytes() + transactionBytes();
    }

    /** Of commands that are queued. */
    private long transactionBytes() {
        Transaction transaction = session.transaction();
        return transaction == null ? 0 : transaction.bytes();
    }

    @Override
    public void giveWay(String error) {
        if (context.loop.inEventLoop()) {
            giveWayNow(error);
        } else {
            context.loop.execute(() -> giveWayNow(error));
        }
    }

    private void giveWayNow(String error) {
        if (state == State.CLOSED || state == State.ENDING) {
            return;
        }
        if (decoder.bufferedBytes() > outputBytes) {
            decoder.refuse(error);
            if (decoder.bufferedBytes() <= MAX_BEHIND_BYTES) {
                return;
            }
        }
        context.services.metrics().evictedClients.increment();
        WARNINGS.warn("closed {}, for which {} bytes were held, {} of them replies that it has not read: of all clients, who may occupy {} bytes together, it had the largest part",
                session.peer(), heldBytes(), outputBytes, context.clientMemory.budget().limitBytes());
        state = State.ENDING;
        wire.close();
    }

    /** The client says no more but may still read: what it has asked for is answered, then the connection ends. */
    public void inputEnded() {
        context.arrivals.serveAll();
        inputEnded = true;
        // It may be gone, and must take no element with it.
        unblock(false);
        if (lingers && state == State.ENDING) {
            wire.close();
        } else {
            joinTurn();
        }
    }

    // ---- out

    /** Has {@link #endTurn} called when this turn ends. */
    private void joinTurn() {
        if (!atTurnEnd) {
            atTurnEnd = true;
            context.atTurnEnd(this);
        }
    }

    /**
     * Sends what was answered, or hands it to {@code turn} to wait; then goes on with what the connection has to do.
     */
    @Override
    public void endTurn(@Nullable HeldTurn turn) {
        atTurnEnd = false;
        int answered = answeredInTurn;
        hasPushedAnswer = false;
        answeredInTurn = 0;
        if (state == State.CLOSED || state == State.ON_WORKER) {
            if (pushed.bytes() > outputLimit()) {
                wire.close();
            }
            return;
        }
        session.wrote(false);
        if (overOutputLimit()) {
            closeOverLimit();
            return;
        }
        countMemory();
        if (!wire.isOpen()) {
            return;
        }
        if (turn == null && awaitsExec()) {
            // Its QUEUEDs go with its reply, which saves a system call on both sides.
            answeredInTurn = answered;
            return;
        }
        ByteBuf out = reply.drain(wire.allocator());
        if (out != null) {
            int bytes = out.readableBytes();
            session.sent(bytes);
            context.dispatcher.threadMetrics().sent(bytes);
            WriteGroup group = session.state().unsettled.takeGroup();
            ShownReads reads = turnReads.take();
            if (turn == null && group == null && reads == null && held.isEmpty()) {
                send(out);
            } else {
                hold(new HeldReply(this, out, answered, group, reads), turn);
            }
        } else {
            // Nobody is told of these writes.
            WriteGroup ignored = session.state().unsettled.takeGroup();
        }
        if (pushed.bytes() > 0) {
            sendPushed(turn);
        }
        if (behind && held.isEmpty()) {
            if (out == null) {
                goOnSoon();
            } else {
                context.loop.execute(this::goOnBehind);
            }
        }
        if (state == State.FOR_WORKER) {
            submit();
        } else if (state == State.ENDING || (inputEnded && state == State.SERVING && !moreToServe)) {
            state = State.ENDING;
            closeWhenSent();
        } else if (moreToServe && mayAnswer()) {
            context.loop.execute(this::serveMore);
        }
        if (state != State.ENDING && !wire.mayRead()) {
            wire.reads(false);
            wire.watchReading();
        }
        countMemory();
        if (context.clientMemory.budget().isTight()) {
            decoder.trim();
        }
    }

    /** Whether a transaction waits for other nodes, and the few replies before it wait for nothing. */
    private boolean awaitsExec() {
        Unsettled unsettled = session.state().unsettled;
        return state == State.AWAITING && session.transaction() != null && !behind && pushed.bytes() == 0
                && reply.size() <= QUEUED_BYTES_MAX && unsettled.writesInTurn() == null && unsettled.shownInTurn() == 0;
    }

    private ByteBuf takePushed() {
        ByteBuf out = pushed.take(wire.allocator(), context.pushScratch);
        session.sent(out.readableBytes());
        context.dispatcher.threadMetrics().sent(out.readableBytes());
        return out;
    }

    private void sendPushed(@Nullable HeldTurn turn) {
        Tracker tracker = session.tracker();
        boolean isReading = tracker != null && tracker.holdsBack && state != State.SERVING && state != State.ENDING;
        if (isReading || behind) {
            // A request that waits for all held output would wait for ever behind a stream of messages.
            return;
        }
        ByteBuf out = takePushed();
        if (turn == null && held.isEmpty()) {
            send(out);
        } else {
            hold(new HeldReply(this, out, 0, null, null), turn);
        }
    }

    private void send(ByteBuf out) {
        wire.send(out);
        outputBytes = wire.pendingBytes() + held.bytes();
    }

    private void hold(HeldReply replies, @Nullable HeldTurn turn) {
        held.add(replies);
        if (turn != null) {
            turn.add(replies);
        }
        if (replies.isDue()) {
            heldChanged();
        }
        if (held.areMany()) {
            wire.reads(false);
        }
    }

    @Override
    public void heldGrew(int bytes) {
        held.grew(bytes);
        if (overOutputLimit()) {
            closeOverLimit();
        } else {
            countMemory();
        }
    }

    @Override
    public void heldReplaced(Access access, byte[] other, int offset) {
        ErrorReplies.delivered(context.services.metrics().errors, access, other, offset);
    }

    @Override
    public void heldChanged() {
        if (!readyAtTurnEnd && state != State.CLOSED) {
            readyAtTurnEnd = true;
            context.atTurnEndSendReady(this);
        }
    }

    @Override
    public void sendReady() {
        readyAtTurnEnd = false;
        if (state == State.CLOSED) {
            return;
        }
        ByteBuf last = null;
        HeldReply ready;
        while ((ready = held.takeReady()) != null) {
            ShownReads told = ready.shown();
            if (told != null) {
                turnReads.told(told);
            }
            if (last != null) {
                wire.write(last);
            }
            last = ready.take(wire.allocator());
        }
        if (last != null) {
            wire.send(last);
        }
        HeldReply first = held.first();
        ShownReads doubtful = first == null ? null : first.toRepeat();
        if (first != null && doubtful != null) {
            RepeatedReads.begin(context, session, first, doubtful);
        }
        if (last != null) {
            countMemory();
            if (!wire.mayRead()) {
                wire.watchReading();
            }
            if (behind && held.isEmpty()) {
                context.loop.execute(this::goOnBehind);
            }
            if (state == State.ENDING) {
                closeWhenSent();
            }
            readAgain();
        }
    }

    private void closeWhenSent() {
        if (held.isEmpty()) {
            wire.closeWhenSent(lingers && !inputEnded);
        }
    }

    private void closeOverLimit() {
        context.services.metrics().outputLimitDisconnections.increment();
        WARNINGS.warn("closed {}: it left {} bytes of replies unread, client-output-buffer-limit allows {}", session.peer(),
                reply.size() + unsentBytes(), outputLimit());
        state = State.ENDING;
        wire.close();
    }

    private void serveMore() {
        if (state == State.SERVING) {
            context.beginTurn();
            serve();
        }
    }

    private boolean mayAnswer() {
        return wire.mayAnswer(decoder.bufferedBytes());
    }

    /** Replies can be sent again, or are kept. */
    public void answerOn() {
        countMemory();
        if (!stalled) {
            if (moreToServe && mayAnswer()) {
                serveMore();
            }
            readAgain();
        }
    }

    private void readAgain() {
        if (state == State.SERVING && !stalled && !awaitsMemory && !held.areMany() && !inputEnded && wire.mayRead()) {
            wire.reads(true);
        }
    }

    @Override
    public boolean stall() {
        if (stalled || state == State.CLOSED) {
            return false;
        }
        stalled = true;
        wire.reads(false);
        return true;
    }

    @Override
    public void unstall() {
        stalled = false;
        if (moreToServe) {
            serveMore();
        }
        readAgain();
    }

    /** Takes back every reply of this turn if this client wrote in it, and answers each command with the reason. */
    @Override
    public void refuse(WriteRefusedException refusal) {
        if (!session.wrote() || state == State.ON_WORKER) {
            return;
        }
        reply.rollback(0);
        String error = CommandErrors.writeRefused(refusal);
        for (int i = 0; i < answeredInTurn; i++) {
            answerError(error, Access.WRITE);
        }
    }

    // ---- workers and pauses

    private void submit() {
        Request work = waiting;
        waiting = null;
        if (work == null) {
            return;
        }
        state = State.ON_WORKER;
        working = work;
        boolean taken = context.workers.submit(session, work, reply, new WorkerPool.Completion() {
            @Override
            public void done(Outcome outcome, long position) {
                context.loop.execute(() -> workDone(work, outcome, position));
            }

            @Override
            public void refused(WriteRefusedException refusal) {
                reply.rollback(0);
                answerError(CommandErrors.writeRefused(refusal), Access.WRITE);
                context.loop.execute(() -> workDone(work, Outcome.ANSWERED, 0));
            }
        });
        if (taken) {
            return;
        }
        // In a transaction only EXEC comes here. If it has committed already, it must not be refused.
        Transaction transaction = session.transaction();
        if (transaction != null && transaction.begun() != null) {
            context.loop.execute(() -> workDone(work, Outcome.POSTPONED, 0));
            return;
        }
        if (transaction != null) {
            session.endTransaction();
        }
        answerError("ERR too many commands wait for the disk", Access.NONE);
        context.loop.execute(() -> workDone(work, Outcome.ANSWERED, 0));
    }

    private void workDone(Request work, Outcome outcome, long position) {
        if (state == State.CLOSED) {
            reply.release();
            context.dispatcher.abandon(session);
            context.services.messaging().forget(session);
            return;
        }
        working = null;
        context.beginTurn();
        context.needDurable(position);
        session.wrote(false);
        state = State.SERVING;
        joinTurn();
        if (outcome == Outcome.POSTPONED) {
            postpone(work);
            return;
        }
        answered(0);
        serve();
        readAgain();
    }

    /** Keeps a request until the pause ends, by itself or by a command. */
    private void postpone(Request held) {
        waiting = held;
        state = State.POSTPONED;
        session.postponed(true);
        wire.reads(false);
        long millis = context.services.pause().endMillis() - System.currentTimeMillis();
        context.loop.schedule(
                this::retry, Math.clamp(millis, session.state().attempt.retryMillis(), 1000), TimeUnit.MILLISECONDS);
    }

    /** Tries a postponed request again. */
    private void retry() {
        Request again = waiting;
        if (state != State.POSTPONED || again == null) {
            return;
        }
        if (replyMemory.isMissing()) {
            context.loop.schedule(this::retry, ReplyMemory.LOOK_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        waiting = null;
        state = State.SERVING;
        session.postponed(false);
        context.beginTurn();
        context.dispatcher.startClock();
        run(again);
        serve();
        readAgain();
    }

    // ---- from anywhere

    @Override
    public void kill() {
        wire.close();
    }

    @Override
    public void killIf(BooleanSupplier condition) {
        EventLoopLoop.execute(context.loop, () -> {
            if (condition.getAsBoolean()) {
                wire.close();
            }
        });
    }

    @Override
    public void push(byte[] encoded) {
        if (context.loop.inEventLoop()) {
            pushHere(encoded);
        } else if (pushedBytes.addAndGet(encoded.length) > MAX_PUSHED_BYTES) {
            wire.close();
        } else {
            context.post.inbox.add(() -> {
                pushedBytes.addAndGet(-encoded.length);
                pushHere(encoded);
            });
        }
    }

    @Override
    public boolean takesPushes() {
        return state != State.CLOSED && state != State.ENDING && pushed.bytes() <= outputLimit();
    }

    private void pushHere(byte[] encoded) {
        if (!takesPushes()) {
            return;
        }
        pushed.add(encoded);
        if (pushed.bytes() > context.pushScratch.length) {
            joinTurn();
        } else if (!sendsPushedSoon) {
            sendsPushedSoon = true;
            context.sendPushedSoon(this);
        }
    }

    void sendPushedInTurn() {
        sendsPushedSoon = false;
        if (pushed.bytes() > 0) {
            joinTurn();
        }
    }

    @Override
    public void answerByPush(byte[] encoded) {
        pushHere(encoded);
        hasPushedAnswer = true;
        answeredInTurn -= session.replyMode() == ReplyMode.ON ? 1 : 0;
    }

    @Override
    public Runnable holdOutput() {
        HeldReply gate = HeldReply.toCome(this);
        hold(gate, null);
        return () -> EventLoopLoop.execute(context.loop, () -> gate.arrived(new byte[0]));
    }

    @Override
    public void resume() {
        context.loop.execute(this::retry);
    }

    @Override
    public long outputBytes() {
        return outputBytes;
    }

    @Override
    public int queryBytes() {
        return decoder.queryBytes();
    }

    @Override
    public int queryCapacityBytes() {
        return decoder.capacityBytes();
    }

    /** Gives back memory an idle connection does not need, and ends one that is idle for longer than it may. */
    void everySecond(long nowMillis) {
        countMemory();
        if (session.isSubscribed() && pushed.isSlowFor(context.limits.ofSubscribers(), outputBytes, nowMillis)) {
            closeOverLimit();
        }
        long idleMillis = nowMillis - session.activeMillis();
        if (state != State.SERVING || idleMillis < 2000) {
            return;
        }
        decoder.trim();
        reply.trim();
        countMemory();
        long limit = context.limits.idleMillis();
        if (limit > 0 && idleMillis > limit && !session.isMonitor() && !session.isSubscribed()) {
            wire.close();
        }
    }

    /** The socket cannot be read any more. What the client has sent before is run. */
    public void inputFailed(Throwable cause) {
        context.arrivals.serveAll();
        failed(cause);
    }

    @Override
    public void failed(Throwable cause) {
        // First, so that no client waits for one that fails to write its log.
        wire.close();
        if (cause instanceof IOException) {
            LOG.debug("connection of {} broke: {}", session.peer(), cause.toString());
        } else {
            LOG.error("connection of {} failed", session.peer(), cause);
        }
    }
}
