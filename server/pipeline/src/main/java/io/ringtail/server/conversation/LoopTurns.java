package io.ringtail.server.conversation;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.transport.Timers;
import io.ringtail.cluster.view.WriteRefusedException;
import io.ringtail.server.command.service.DataSource;
import io.ringtail.server.command.service.LoopData;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.dispatch.Dispatcher;
import io.ringtail.server.job.pipeline.HeldTurn;
import io.ringtail.server.job.pipeline.TurnMember;
import io.ringtail.server.job.pipeline.Turns;
import io.ringtail.server.loop.BusyPoll;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.loop.NodeThreads;
import io.ringtail.server.messaging.PostOffice;
import io.ringtail.server.metrics.TurnTimer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The turns of one event loop.
 *
 * <p>A turn is one iteration of the loop: the requests of every connection that had something to say are run, then
 * {@link #endTurn} hands what they wrote to the log in one piece, and then each of those connections gets its replies
 * in one write. So with a thousand clients the log is appended to once and not a thousand times, and no client is told
 * of a write that the log has not taken.
 *
 * <p>A turn that has only little for other nodes may take {@linkplain FurtherLooks further iterations}.
 *
 * <p>A turn {@linkplain #isOver is over} after about two milliseconds. A connection with more requests then goes on in
 * the {@link Backlog}. A node alone also sends the replies that it has before it serves the next connection.
 *
 * <p>When the log wants the turn synced first, its replies wait in a queue in turn order. Requests are read and run
 * meanwhile, up to {@value #MAX_HELD_TURNS} turns ahead. With {@code appendfsync always} all replies wait, also those
 * of later turns, so nobody reads what may yet be lost in a power cut. Otherwise only clients that have written wait.
 *
 * <p>Confined to the event loop, except {@link #durable}.
 */
final class LoopTurns implements Turns, CurrentTurn, Timers, FurtherLooks.Turn {
    private static final Logger LOG = LoggerFactory.getLogger(LoopTurns.class);

    /** Turns whose replies wait for the disk before connections are no longer read. */
    private static final int MAX_HELD_TURNS = 1024;

    /** So many batches and groups are worth their messages. */
    private static final int FEW_STEPS = 64;

    /**
     * Connections that a turn writes to only for their pushed messages. The others follow in the next turns. So many
     * subscribers hold up no request, and what is published meanwhile goes out in the same system calls.
     */
    private static final int PUSHED_PER_TURN = 32;

    final LoopData data;
    final Dispatcher dispatcher;
    final PostOffice post;
    final Arrivals arrivals;
    final Backlog backlog;
    final byte[] pushScratch = new byte[16 << 10];

    private final EventLoop loop;
    private final Services services;
    private final Execution execution;
    private final Backpressure backpressure;
    private final long turnNanosMax;
    private final FurtherLooks furtherLooks = new FurtherLooks();

    /** What ends a turn before it sends anything, such as the groups of queued jobs. */
    private final ArrayDeque<Runnable> lastSteps = new ArrayDeque<>();

    private final List<TurnMember> ready = new ArrayList<>();
    private final Runnable endIteration = NodeThreads.vital(this::endIteration);
    private final Runnable takeAnotherIteration = this::takeAnotherIteration;
    private final Runnable releaseHeld = this::releaseHeld;
    private final Runnable refuseHeld = this::refuseHeld;
    private final AtomicBoolean releaseAsked = new AtomicBoolean();
    private final ArrayDeque<HeldTurn> held = new ArrayDeque<>();
    private volatile long durablePosition;
    private volatile boolean durableNoMore;

    private List<TurnMember> answered = new ArrayList<>();
    private List<TurnMember> answeredBefore = new ArrayList<>();
    private final List<TurnMember> stalled = new ArrayList<>();
    private final Map<Object, LongConsumer> secondListeners = new LinkedHashMap<>();
    private final ArrayDeque<Runnable> pushedTo = new ArrayDeque<>();
    private final AtomicLong busyNanos;
    private final TurnTimer timer;
    private @Nullable BusyPoll poll;
    private boolean inTurn;
    private long turnMillis;
    private long turnNanos;
    private long neededPosition;

    LoopTurns(EventLoop loop, Services services) {
        this.loop = loop;
        this.services = services;
        data = services.data().openLoop(loop, this::beginTurn);
        execution = data.execution();
        post = services.messaging().openLoop(loop, this::beginTurn, data.links());
        busyNanos = services.metrics().newLoop();
        timer = services.metrics().longTurns.newTimer();
        dispatcher = new Dispatcher(services, execution);
        turnNanosMax = services.data().turnNanosMax();
        arrivals = new Arrivals(loop, dispatcher.ahead(), dispatcher.section(), this);
        backlog = new Backlog(loop, this);
        backpressure = new Backpressure(loop, services, dispatcher.writeGate(), this, backlog);
    }

    @Override
    public int loopIndex() {
        return post.index();
    }

    @Override
    public void execute(Runnable step) {
        EventLoopLoop.execute(loop, step);
    }

    @Override
    public void schedule(Runnable step, long delayMillis) {
        EventLoopLoop.schedule(loop, step, delayMillis);
    }

    @Override
    public Timer scheduleCancellable(Runnable step, long delayMillis) {
        return EventLoopLoop.scheduleCancellable(loop, step, delayMillis);
    }

    @Override
    public long nanoTime() {
        DataLoop links = data.links();
        return links == null ? System.nanoTime() : links.loop().nanoTime();
    }

    /** To be called before the loop serves. */
    void polls(BusyPoll ofLoop) {
        poll = ofLoop;
    }

    @Override
    public void beginTurn() {
        if (!inTurn) {
            inTurn = true;
            execution.section().renewTime();
            turnMillis = services.data().wallMillis();
            turnNanos = System.nanoTime();
            timer.begin(turnNanos);
            ((SingleThreadEventLoop) loop).executeAfterEventLoopIteration(endIteration);
        }
    }

    private void endIteration() {
        if (!inTurn) {
            // Its arrivals have ended the turn already.
            return;
        }
        FurtherLooks.Step step = loop.isShuttingDown() ? FurtherLooks.Step.END : furtherLooks.endIteration(this);
        if (step == FurtherLooks.Step.LOOK) {
            // A task of its own: what is to run after an iteration is run at once when asked for there.
            loop.execute(takeAnotherIteration);
            sendReadyOfEarlierTurns();
        } else {
            endTurn(step == FurtherLooks.Step.END_DRAINED);
        }
    }

    @Override
    public int servedCount() {
        return answered.size();
    }

    @Override
    public boolean hasFewRequests() {
        return data.hasFewRequests() || (!lastSteps.isEmpty() && lastSteps.size() < FEW_STEPS);
    }

    @Override
    public boolean expectsClients() {
        // After a long turn other nodes would be idle while they wait for its proposal.
        return ready.size() > 1 && !lastSteps.isEmpty() && System.nanoTime() - turnNanos < turnNanosMax / 4;
    }

    private void takeAnotherIteration() {
        ((SingleThreadEventLoop) loop).executeAfterEventLoopIteration(endIteration);
    }

    @Override
    public boolean isOver() {
        return inTurn && dispatcher.clockNanos() - turnNanos >= turnNanosMax;
    }

    /**
     * Whether a connection that has been served since {@code sinceNanos} should let others go first. Each gets a
     * quarter of a turn at least, so that the end of a turn does not split a short pipeline.
     */
    boolean hasHadShare(long sinceNanos) {
        return dispatcher.clockNanos() - sinceNanos >= turnNanosMax / 4 && isOver();
    }

    @Override
    public void maybeEndEarly() {
        if (inTurn && !execution.isDistributed()) {
            endTurn(false);
        }
    }

    @Override
    public void answerArrivals() {
        arrivals.serveAll();
        if (!answered.isEmpty()) {
            maybeEndEarly();
        }
    }

    /** The wall clock at the turn's begin. */
    long turnMillis() {
        return turnMillis;
    }

    @Override
    public void beforeTurnEnds(Runnable step) {
        beginTurn();
        lastSteps.add(step);
    }

    @Override
    public void atTurnEndSendReady(TurnMember member) {
        beginTurn();
        ready.add(member);
    }

    @Override
    public void atTurnEnd(TurnMember member) {
        beginTurn();
        answered.add(member);
    }

    /** Runs a step that sends pushed messages, in this turn or soon after. */
    void sendPushedSoon(Runnable send) {
        beginTurn();
        pushedTo.add(send);
    }

    @Override
    public void needDurable(long position) {
        neededPosition = Math.max(neededPosition, position);
    }

    /** @param isDrained whether the sockets have just been found without requests */
    private void endTurn(boolean isDrained) {
        furtherLooks.end();
        dispatcher.section().leave();
        runLastSteps();
        post.endTurn();
        for (int i = 0; i < PUSHED_PER_TURN && !pushedTo.isEmpty(); i++) {
            pushedTo.remove().run();
        }
        if (!pushedTo.isEmpty()) {
            EventLoopLoop.execute(loop, this::beginTurn);
        }
        inTurn = false;
        long position = neededPosition;
        neededPosition = 0;
        data.makeMessages();
        String refusal = null;
        try {
            position = Math.max(position, execution.endTurn());
        } catch (WriteRefusedException e) {
            refusal = e.reply();
        }
        List<TurnMember> ended = answered;
        answered = answeredBefore;
        answeredBefore = ended;
        if (refusal != null) {
            for (int i = 0; i < ended.size(); i++) {
                ended.get(i).refuse(refusal);
            }
        }
        backpressure.turnEnded();
        boolean readsWait = services.data().readsAwaitSync();
        boolean hold = position > durablePosition || (readsWait && !held.isEmpty());
        HeldTurn turn = hold ? new HeldTurn(Math.max(position, held.isEmpty() ? 0 : held.getLast().position)) : null;
        if (turn != null) {
            held.add(turn);
        }
        boolean stall = held.size() > MAX_HELD_TURNS || execution.isCongested();
        for (int i = 0; i < ended.size(); i++) {
            TurnMember member = ended.get(i);
            try {
                member.endTurn(turn != null && (readsWait || member.acknowledgesWrites()) ? turn : null);
            } catch (RuntimeException | OutOfMemoryError e) {
                member.failed(e);
            }
            if (stall && member.stall()) {
                stalled.add(member);
            }
        }
        int clients = ended.size();
        ended.clear();
        data.endTurn(position, refusal);
        boolean mayGetRequests = !isDrained || !ready.isEmpty();
        sendReady();
        long took = System.nanoTime() - turnNanos;
        // After a long turn the next one is likely to be long too, and other nodes would be idle meanwhile.
        data.flush(mayGetRequests && took < turnNanosMax);
        services.latencyEvents().record("eventloop", took);
        timer.end(turnNanos + took);
        if (inTurn) {
            // A client that was answered has begun the next turn already.
            timer.begin(turnNanos + took);
        }
        busyNanos.setRelease(busyNanos.getPlain() + took);
        if (data.links() instanceof DataLoop links) {
            links.loop().countTurn(took);
        }
        if (poll != null) {
            // A turn that waits for other nodes or for the disk leaves the core to them.
            poll.served(hold || execution.isDistributed() ? 0 : clients, turnNanos, took);
        }
        // The log may have become durable between the question above and the answer's being queued.
        if (turn != null && turn.position <= durablePosition) {
            releaseHeld();
        }
        if (turn != null && durableNoMore) {
            refuseHeld();
        }
        if (!stall) {
            resumeStalled();
        }
    }

    /** Runs the steps that they add too. */
    private void runLastSteps() {
        for (Runnable step = lastSteps.poll(); step != null; step = lastSteps.poll()) {
            try {
                step.run();
            } catch (RuntimeException | OutOfMemoryError e) {
                // The turn has to end for everybody else.
                LOG.error("jobs could not be sent or run", e);
            }
        }
    }

    private void sendReady() {
        sendReadyExcept(Set.of());
    }

    /** These replies need nothing of this turn's log, and their clients may be back in time to share its messages. */
    private void sendReadyOfEarlierTurns() {
        if (!ready.isEmpty() && execution.isDistributed()) {
            dispatcher.section().leave();
            post.endTurn();
            // The reply to a write must not overtake its invalidation, which leaves at the turn's end.
            if (pushedTo.isEmpty()) {
                sendReadyExcept(new HashSet<>(answered));
            }
        }
    }

    private void sendReadyExcept(Set<TurnMember> waiting) {
        int keptCount = 0;
        for (int i = 0; i < ready.size(); i++) {
            TurnMember member = ready.get(i);
            try {
                if (waiting.contains(member)) {
                    ready.set(keptCount++, member);
                } else {
                    member.sendReady();
                }
            } catch (RuntimeException | OutOfMemoryError e) {
                member.failed(e);
            }
        }
        while (ready.size() > keptCount) {
            ready.removeLast();
        }
    }

    /**
     * The log is durable up to and including {@code position}, or {@link DataSource#DURABLE_NO_MORE}. Safe for
     * concurrent use.
     */
    void durable(long position) {
        if (position == DataSource.DURABLE_NO_MORE) {
            durableNoMore = true;
            EventLoopLoop.execute(loop, refuseHeld);
        } else if (position > durablePosition) {
            durablePosition = position;
            if (releaseAsked.compareAndSet(false, true)) {
                EventLoopLoop.execute(loop, releaseHeld);
            }
        }
    }

    private void releaseHeld() {
        releaseAsked.set(false);
        long position = durablePosition;
        @Nullable HeldTurn turn;
        while ((turn = held.peek()) != null && turn.position <= position) {
            held.poll();
            turn.release();
        }
        data.durable(position);
        sendReady();
        resumeStalled();
    }

    /** Answers with errors what waited for a disk that has failed. */
    private void refuseHeld() {
        releaseHeld();
        String error = String.valueOf(services.data().writeRefusal());
        @Nullable HeldTurn turn;
        while ((turn = held.poll()) != null) {
            turn.refuse(error);
        }
        data.durableNoMore(error);
        sendReady();
        resumeStalled();
    }

    private void resumeStalled() {
        if (!stalled.isEmpty() && held.size() < MAX_HELD_TURNS / 2 && !execution.isCongested()) {
            List<TurnMember> resumed = List.copyOf(stalled);
            stalled.clear();
            for (TurnMember member : resumed) {
                try {
                    member.unstall();
                } catch (RuntimeException | OutOfMemoryError e) {
                    member.failed(e);
                }
            }
        }
    }

    /** Has a listener told the wall clock once a second, until its owner is {@linkplain #forget forgotten}. */
    void everySecond(Object owner, LongConsumer listener) {
        secondListeners.put(owner, listener);
    }

    void forget(Object owner) {
        secondListeners.remove(owner);
    }

    void everySecond() {
        long now = services.data().wallMillis();
        List.copyOf(secondListeners.values()).forEach(listener -> listener.accept(now));
    }

    /** Sends or drops what waits and gives back what the loop holds; on the loop, after its last connection closed. */
    void close() {
        @Nullable HeldTurn turn;
        while ((turn = held.poll()) != null) {
            turn.release();
        }
        sendReady();
        data.close();
    }
}
