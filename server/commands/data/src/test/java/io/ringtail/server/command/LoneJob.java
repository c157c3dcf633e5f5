package io.ringtail.server.command;

import io.ringtail.server.session.Caller;
import io.ringtail.server.session.CurrentJob;
import io.ringtail.server.session.Parts;
import io.ringtail.server.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A job without a pipeline, for handlers that never wait. */
record LoneJob(Session session) implements CurrentJob {
    @Override
    public Caller caller() {
        return session.caller();
    }

    @Override
    public boolean isInTransaction() {
        return false;
    }

    @Override
    public void resume() {
        throw needsPipeline();
    }

    @Override
    public Runnable holdReply() {
        throw needsPipeline();
    }

    @Override
    public byte[] await(Supplier<CompletableFuture<byte[]>> work) {
        throw needsPipeline();
    }

    @Override
    public void runInParts(Parts parts) {
        throw needsPipeline();
    }

    private static UnsupportedOperationException needsPipeline() {
        return new UnsupportedOperationException("this command needs a server");
    }
}
