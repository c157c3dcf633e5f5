package io.ringtail.server.job.script;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.ScriptAbort;
import io.ringtail.server.script.ScriptScheduler;
import io.ringtail.server.script.ScriptThreads;
import org.jspecify.annotations.Nullable;

/**
 * Work that runs on a script thread while its job is {@linkplain Suspension suspended}: a long script, or a
 * {@link BackgroundCommand}. {@code SCRIPT KILL} and the end of the job abort it.
 *
 * <p>Belongs to the thread that has the suspension, except for the methods of {@link ScriptThreads.Running}.
 */
final class BackgroundRun implements ScriptThreads.Running {
    enum Kind {
        SCRIPT,
        FUNCTION,
        READ,
        WRITE
    }

    interface Work {
        /** Runs on the script thread, and writes one reply. */
        void run(BackgroundRun run, ScriptContext there, ReplyWriter reply);
    }

    private final Services services;
    private final ScriptThreads threads;
    private final Suspension suspension;
    private final Kind kind;
    private final Request request;
    private final Work work;
    private final ReplyWriter reply = new ReplyWriter();
    private final ScriptScheduler.Signal handedBack;
    private final long startNanos = System.nanoTime();

    /** Stands for the client on the script thread, because the client may go at any time. */
    private final Job deputy;

    private final ClientState deputyState;
    private boolean isStarted;
    private byte @Nullable [] result;
    private @Nullable Throwable failure;
    private volatile @Nullable String abortion;
    private volatile boolean isAbandoned;

    /**
     * Takes a place among the script threads for the command that has begun, or has the job start again later.
     *
     * @param request is kept
     */
    BackgroundRun(RunContext here, Job job, Suspension suspension, Kind kind, Request request, Work work) {
        this.suspension = suspension;
        this.kind = kind;
        this.request = request;
        this.work = work;
        services = here.services();
        threads = services.scripts().threads();
        handedBack = threads.scheduler().newSignal();
        reply.protocolVersion(here.call().reply().protocolVersion());
        deputy = job.deputy(request, here.call().database());
        deputyState = job.client().deputy();
        here.call().execution().claimant().takeThread(threads.permits());
        if (!threads.enter(this)) {
            throw Pause.BUSY.restart();
        }
        suspension.whenEnded(this::abandon);
    }

    // ---- the job's thread

    boolean isStarted() {
        return isStarted;
    }

    /**
     * The first call suspends the job and starts the work. Later calls write the reply, or throw what the work has
     * thrown.
     *
     * @return false if the work has not ended, and waits in {@link #handOver}
     */
    boolean step(ReplyWriter out) {
        checkNotAborted();
        if (failure instanceof Error thrown) {
            throw thrown;
        }
        if (failure instanceof RuntimeException thrown) {
            throw thrown;
        }
        if (!isStarted) {
            throw suspension.suspend(() -> {
                isStarted = true;
                threads.start(this::run);
            });
        }
        if (result != null) {
            out.raw(result, 0, result.length);
        }
        return result != null;
    }

    /** To be thrown: suspends the job again, and has {@link #handOver} return. */
    Restart handBack() {
        return suspension.suspend(handedBack::release);
    }

    private void abandon() {
        isAbandoned = true;
        boolean isScript = kind == Kind.SCRIPT || kind == Kind.FUNCTION;
        abort(isScript ? "ERR the script was given up" : "ERR the transaction was given up");
        handedBack.release();
        if (!isStarted) {
            threads.leave(this);
        }
    }

    // ---- the script thread

    private void run() {
        Call call = null;
        try {
            ScriptContext there = ScriptContext.ofScriptThread(services);
            call = there.call;
            call.job(deputy);
            work.run(this, there, reply);
            result = reply.takeBytes();
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        reply.release();
        if (call != null) {
            call.end();
            call.job(null);
            call.messages(new StagedMessages());
        }
        threads.leave(this);
        if (!isAbandoned) {
            suspension.comeBack();
        }
    }

    /** Shows this thread what the job has staged, until {@link Execution#detach}. */
    void attach(Execution execution) {
        boolean ignored = execution.begin(deputyState);
        execution.attach(suspension);
    }

    /** Has the job run again on its own thread, and waits for {@link #handBack}. */
    void handOver() {
        suspension.comeBack();
        handedBack.await();
        checkNotAborted();
    }

    // ---- any thread

    long startNanos() {
        return startNanos;
    }

    void checkNotAborted() {
        String reason = abortion;
        if (reason != null) {
            throw new ScriptAbort(reason);
        }
    }

    @Override
    public void abort(String reason) {
        abortion = reason;
        suspension.interrupt();
    }

    @Override
    public boolean isAborted() {
        return abortion != null;
    }

    @Override
    public Request request() {
        return request;
    }

    @Override
    public boolean isFunction() {
        return kind == Kind.FUNCTION;
    }

    @Override
    public boolean countsAsScript() {
        return kind != Kind.WRITE;
    }

    @Override
    public long elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
