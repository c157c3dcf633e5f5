package io.ringtail.server.conversation;

import io.ringtail.server.job.pipeline.Pipeline;
import io.ringtail.server.session.Connection;
import io.ringtail.server.session.Session;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What commands of any thread may do to one client's connection. It takes their calls to the client's event loop. */
final class ClientHandle implements Connection {

    /** Pushed bytes on their way to the event loop. */
    private static final int PUSHED_BYTES_MAX = 64 << 20;

    /** The conversation. Confined to the event loop. */
    interface Target {
        /** False once the connection is going to be closed. */
        boolean isServing();

        /** Has what was pushed sent when this turn ends. */
        void joinTurn();

        void answeredByPush();

        void dismiss();
    }

    private record Client(Session session, Input input, Pipeline pipeline, Output output, ClientBuffers buffers) {}

    private final LoopShare loop;
    private final Wire wire;
    private final Target target;
    private final AtomicInteger pushedBytes = new AtomicInteger();
    private final Runnable sendPushed = this::sendPushed;
    private @Nullable Client client;
    private boolean sendsPushedSoon;

    ClientHandle(LoopShare loop, Wire wire, Target target) {
        this.loop = loop;
        this.wire = wire;
        this.target = target;
    }

    /** Before any other thread knows the session, which is made of this handle. */
    void open(Session session, Input input, Pipeline pipeline, Output output, ClientBuffers buffers) {
        client = new Client(session, input, pipeline, output, buffers);
    }

    private Client client() {
        return Objects.requireNonNull(client);
    }

    private void onLoop(Runnable step) {
        if (loop.eventLoop().inEventLoop()) {
            step.run();
        } else {
            loop.turns().execute(step);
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
        loop.turns().execute(target::dismiss);
    }

    @Override
    public void killIf(BooleanSupplier condition) {
        loop.turns().execute(() -> {
            if (condition.getAsBoolean()) {
                wire.close();
            }
        });
    }

    @Override
    public void giveWay(String error) {
        onLoop(() -> client().buffers.giveWay(error));
    }

    @Override
    public void unblock(boolean withError) {
        onLoop(() -> client().pipeline.unblock(withError));
    }

    @Override
    public void resume() {
        loop.turns().execute(client().pipeline::retry);
    }

    // ---- pushed messages

    @Override
    public void push(byte[] encoded) {
        if (loop.eventLoop().inEventLoop()) {
            pushHere(encoded);
        } else if (pushedBytes.addAndGet(encoded.length) > PUSHED_BYTES_MAX) {
            wire.close();
        } else {
            loop.post().inbox.add(() -> {
                pushedBytes.addAndGet(-encoded.length);
                pushHere(encoded);
            });
        }
    }

    @Override
    public boolean takesPushes() {
        Output output = client().output;
        return target.isServing() && output.pushedBytes() <= output.limitBytes();
    }

    private void pushHere(byte[] encoded) {
        if (!takesPushes()) {
            return;
        }
        Output output = client().output;
        output.push(encoded);
        if (output.pushedBytes() > loop.turns().pushScratch.length) {
            target.joinTurn();
        } else if (!sendsPushedSoon) {
            sendsPushedSoon = true;
            loop.turns().sendPushedSoon(sendPushed);
        }
    }

    private void sendPushed() {
        sendsPushedSoon = false;
        if (client().output.pushedBytes() > 0) {
            target.joinTurn();
        }
    }

    @Override
    public void answerByPush(byte[] encoded) {
        pushHere(encoded);
        target.answeredByPush();
        client().pipeline.replies().answeredByPush();
    }

    // ---- sizes, as of a moment ago

    @Override
    public long outputBytes() {
        return client().output.countedBytes();
    }

    @Override
    public int queryBytes() {
        return client().input.decoder.queryBytes();
    }

    @Override
    public int queryCapacityBytes() {
        return client().input.decoder.capacityBytes();
    }

    @Override
    public long heldBytes() {
        return outputBytes() + client().input.bufferedBytes() + client().session.transactionBytes();
    }
}
