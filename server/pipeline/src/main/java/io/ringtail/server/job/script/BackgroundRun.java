package io.ringtail.server.job.script;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.ScriptAbort;
import io.ringtail.server.script.ScriptScheduler;
import io.ringtail.server.script.ScriptThreads;
import org.jspecify.annotations.Nullable;

/**
 * Work that runs on a script thread while its job is {@linkplain Suspension suspended}. {@code SCRIPT KILL} and the end
 * of the job abort it.
 *
 * <p>The work is a long script, or a command under locks that is too long for an event loop: one that stores or removes
 * many elements, {@code KEYS} in a cluster's transaction, or a walk that a writer has torn. It sees what the commands
 * before it have staged, and stages its changes beside those. See {@link BulkWrites}.
 *
 *
 * <p>Belongs to the thread that has the suspension, except for the methods of {@link ScriptThreads.Running}.
 */
public final class BackgroundRun implements ScriptThreads.Running {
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
    private final StagedMessages messages;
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
        messages = here.call().messages();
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

    /** Whether the command that has begun is under way on a script thread, or has ended there. */
    static boolean hasCommand(Job job) {
        Suspension suspension = job.client().suspension();
        return suspension != null && suspension.has(BackgroundRun.class);
    }

    /** In place of the handler of the command that has begun. Returns only when the reply is written. */
    public static void runCommand(RunContext here, Job job, Command command) {
        Suspension suspension = job.client().suspension();
        if (suspension == null) {
            job.client().findings().note(Finding.IN_BACKGROUND);
            throw Rerun.LONG_WORK.restart();
        }
        Call call = here.call();
        Kind kind = command.has(CommandFlag.WRITE) ? Kind.WRITE : Kind.READ;
        Work work = (run, there, reply) -> run.handle(there.call, command, reply);
        BackgroundRun background = suspension.part(
                BackgroundRun.class,
                () -> new BackgroundRun(
                        here, job, suspension, kind, call.request().copy(), work));
        if (background.isStarted) {
            // It hands nothing over, so it has ended. The transaction may go on even if the command has failed.
            background.end(here, BackgroundRun.class);
        }
        boolean ignored = background.step(call.reply());
    }

    /** Takes the ended work out of the suspension, and has its time counted with its command. */
    void end(RunContext here, Class<?> part) {
        suspension.drop(part);
        here.tookElsewhere(System.nanoTime() - startNanos);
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
            call.messages(messages);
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

    private void handle(Call call, Command command, ReplyWriter out) {
        inBackground(
                call,
                () -> call.begin(command, request, out, call.caller().database())
                        .run(command));
    }

    /** Runs one command outside of the exclusive section. Its new elements go to the job's spill. */
    void inBackground(Call call, Runnable command) {
        Execution execution = call.execution();
        call.startClock();
        try {
            attach(execution);
            call.data().bulk().enterBackground();
            command.run();
            call.data().bulk().endCommand();
            execution.overlay.keep(Savepoint.COMMAND);
        } finally {
            execution.detach();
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
