package io.ringtail.server.conversation;

import io.ringtail.server.job.pipeline.PauseDrain;
import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.job.pipeline.PipelineClient;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * What commands of any thread may do to one client's connection. It takes their calls to the client's event loop. A
 * session is made of its handle, so the handle makes the session and the other parts of a connection, and frees them.
 */
final class ClientHandle implements Connection {

    /** Pushed bytes on their way to the event loop. */
    private static final int PUSHED_BYTES_MAX = 64 << 20;

    /** The conversation. Confined to the event loop. */
    interface Target extends PipelineClient, ClientBuffers.Owner {
        /** Has what was pushed sent when this turn ends. */
        void joinTurn();

        void answeredByPush();

        void answerOn();

        void dismiss();
    }

    final Session session;
    final Input input;
    final Pipeline pipeline;
    final Output output;
    final ClientBuffers buffers;
    final Pacer pacer;
    final Intake intake;
    final Redirects redirects;

    private final EventLoopContext loop;
    private final Wire wire;
    private final Target target;
    private final AtomicInteger pushedBytes = new AtomicInteger();
    private final Runnable sendPushed = this::sendPushed;
    private boolean sendsPushedSoon;

    ClientHandle(EventLoopContext loop, Wire wire, Target target) {
        this.loop = loop;
        this.wire = wire;
        this.target = target;
        long id = loop.services.sessions().nextId();
        session = new Session(id, this, wire.peer(), wire.local(), System.currentTimeMillis());
        session.loopIndex(loop.turns.post.index());
        input = new Input(loop, wire, session);
        pipeline = loop.pipelines.open(target, session);
        pipeline.poolReplies(wire.allocator());
        output = new Output(loop, wire, session, pipeline);
        buffers = new ClientBuffers(loop, session, input, pipeline, output, target);
        pacer = new Pacer(loop.turns, session, input, pipeline);
        intake = new Intake(loop, wire, buffers, this::admitted);
        redirects = new Redirects(loop.services, session, input, pipeline);
    }

    private void everySecond(long nowMillis) {
        intake.everySecond(nowMillis);
        redirects.everySecond();
    }

    private void admitted() {
        try {
            if (wire.isOpen()) {
                // Also behind a blocked command, so that the end of the connection is seen.
                wire.reads(true);
                target.answerOn();
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            target.failed(e);
        }
    }

    /** Makes the client known to the server. On the event loop, as is {@link #closed}. */
    void opened() {
        loop.services.sessions().add(session);
        loop.turns.everySecond(this, this::everySecond);
        loop.admission.addConnections(1);
    }

    void closed() {
        buffers.release();
        pipeline.close();
        output.drop();
        loop.services.sessions().remove(session);
        loop.turns.forget(this);
        input.decoder.release();
        loop.admission.addConnections(-1);
        intake.close();
    }

    /** No command of the client runs any more. */
    void released() {
        session.endTransaction();
        loop.services.messaging().forget(session);
        loop.services.security().logins().end(session);
    }

    private void onLoop(Runnable step) {
        if (loop.inEventLoop()) {
            step.run();
        } else {
            loop.turns.execute(step);
        }
    }

    @Override
    public boolean isUnixSocket() {
        return wire.isUnixSocket();
    }

    @Override
    public void kill() {
        wire.close();
    }

    @Override
    public void dismiss() {
        loop.turns.execute(target::dismiss);
    }

    @Override
    public void killIf(BooleanSupplier condition) {
        loop.turns.execute(() -> {
            if (condition.getAsBoolean()) {
                wire.close();
            }
        });
    }

    @Override
    public void giveWay(String error) {
        onLoop(() -> buffers.giveWay(error));
    }

    @Override
    public void unblock(boolean withError) {
        onLoop(() -> pipeline.blocked.unblock(withError));
    }

    @Override
    public void resume() {
        loop.turns.execute(pipeline::retry);
    }

    // ---- pushed messages

    @Override
    public void push(byte[] encoded) {
        if (loop.inEventLoop()) {
            pushHere(encoded);
        } else if (pushedBytes.addAndGet(encoded.length) > PUSHED_BYTES_MAX) {
            wire.close();
        } else {
            loop.turns.post.inbox.add(() -> {
                pushedBytes.addAndGet(-encoded.length);
                pushHere(encoded);
            });
        }
    }

    @Override
    public boolean takesPushes() {
        return target.isServing() && output.pushedBytes() <= output.limitBytes();
    }

    @Override
    public boolean isOpen() {
        return wire.isOpen();
    }

    @Override
    public CompletableFuture<Long> unsentBytes() {
        CompletableFuture<Long> unsent = new CompletableFuture<>();
        // Pushes take the inbox, and this must not overtake them. The task behind it runs when the turn has sent them.
        loop.turns.post.inbox.add(() -> loop.turns.execute(() -> unsent.complete(output.count())));
        return unsent;
    }

    @Override
    public CompletableFuture<Boolean> isAtRest() {
        return CompletableFuture.supplyAsync(() -> PauseDrain.isAtRest(pipeline), loop.turns::execute);
    }

    private void pushHere(byte[] encoded) {
        if (!takesPushes()) {
            return;
        }
        output.push(encoded);
        if (output.pushedBytes() > loop.turns.pushScratch.length) {
            target.joinTurn();
        } else if (!sendsPushedSoon) {
            sendsPushedSoon = true;
            loop.turns.sendPushedSoon(sendPushed);
        }
    }

    private void sendPushed() {
        sendsPushedSoon = false;
        if (output.pushedBytes() > 0) {
            target.joinTurn();
        }
    }

    @Override
    public void answerByPush(byte[] encoded) {
        pushHere(encoded);
        target.answeredByPush();
        pipeline.replies().answeredByPush();
    }

    // ---- sizes, as of a moment ago

    @Override
    public long outputBytes() {
        return output.countedBytes();
    }

    @Override
    public int queryBytes() {
        return input.decoder.queryBytes();
    }

    @Override
    public int queryCapacityBytes() {
        return input.decoder.capacityBytes();
    }

    @Override
    public long heldBytes() {
        return buffers.heldBytes() + input.bufferedBytes();
    }
}
