package io.ringtail.server.conversation;

import io.ringtail.server.pipeline.Pipeline;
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

        void giveWay(String error);
    }

    private record Pieces(Session session, Input input, Pipeline pipeline, Output output) {}

    private final LoopShare loop;
    private final Wire wire;
    private final Target target;
    private final AtomicInteger pushedBytes = new AtomicInteger();
    private final Runnable sendPushed = this::sendPushed;
    private @Nullable Pieces pieces;
    private boolean sendsPushedSoon;

    ClientHandle(LoopShare loop, Wire wire, Target target) {
        this.loop = loop;
        this.wire = wire;
        this.target = target;
    }

    /** Before any other thread knows the session, which is made of this handle. */
    void open(Session session, Input input, Pipeline pipeline, Output output) {
        pieces = new Pieces(session, input, pipeline, output);
    }

    private Pieces pieces() {
        return Objects.requireNonNull(pieces);
    }

    private void onLoop(Runnable step) {
        if (loop.eventLoop().inEventLoop()) {
            step.run();
        } else {
            loop.turns().execute(step);
        }
    }

    @Override
    public void kill() {
        wire.close();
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
        onLoop(() -> target.giveWay(error));
    }

    @Override
    public void unblock(boolean withError) {
        onLoop(() -> pieces().pipeline.unblock(withError));
    }

    @Override
    public void resume() {
        loop.turns().execute(pieces().pipeline::retry);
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
        Output output = pieces().output;
        return target.isServing() && output.pushedBytes() <= output.limitBytes();
    }

    private void pushHere(byte[] encoded) {
        if (!takesPushes()) {
            return;
        }
        Output output = pieces().output;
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
        if (pieces().output.pushedBytes() > 0) {
            target.joinTurn();
        }
    }

    @Override
    public void answerByPush(byte[] encoded) {
        pushHere(encoded);
        target.answeredByPush();
        pieces().pipeline.answeredByPush();
    }

    // ---- sizes, as of a moment ago

    @Override
    public long outputBytes() {
        return pieces().output.countedBytes();
    }

    @Override
    public int queryBytes() {
        return pieces().input.decoder.queryBytes();
    }

    @Override
    public int queryCapacityBytes() {
        return pieces().input.decoder.capacityBytes();
    }

    @Override
    public long heldBytes() {
        return outputBytes() + pieces().input.bufferedBytes() + pieces().session.transactionBytes();
    }
}
