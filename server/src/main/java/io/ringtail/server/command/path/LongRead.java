package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.ClientState;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.script.ScriptThreads;
import org.jspecify.annotations.Nullable;

/**
 * A read of a cluster's transaction that is too long for an event loop, such as {@code KEYS}. It runs on a script
 * thread while the transaction is {@linkplain Suspension suspended}, and sees what the commands before it have staged.
 *
 * <p>Belongs to the thread that has the suspension, except for the methods of {@link ScriptThreads.Running}.
 */
final class LongRead implements ScriptThreads.Running {
    private final Services services;
    private final ScriptThreads threads;
    private final Suspension suspension;
    private final Command command;
    private final Request request;
    private final ReplyWriter reply = new ReplyWriter();
    private final long startNanos = System.nanoTime();
    /** Stands for the client on the other thread, because the client may go at any time. */
    private final Job deputy;

    private final ClientState deputyState;

    private boolean isStarted;
    private byte[] result = {};
    private @Nullable Throwable failure;
    private volatile @Nullable String abortion;
    private volatile boolean isAbandoned;

    private LongRead(Services services, Call call, Job job, Command command, Suspension suspension) {
        this.services = services;
        this.command = command;
        this.suspension = suspension;
        threads = services.scripts().threads();
        request = call.request();
        reply.protocolVersion(call.reply().protocolVersion());
        deputy = job.deputy(request, call.database());
        deputyState = job.client().deputy();
        if (!threads.enter(this)) {
            throw Restart.Reason.BUSY.restart();
        }
        suspension.whenEnded(this::abandon);
    }

    /** In place of the handler of the command that has begun. Returns only when the reply is written. */
    static void step(Services services, Call call, Job job, Command command) {
        Suspension suspension = job.client().suspension();
        if (suspension == null) {
            job.client().attempt.scripts().isLong = true;
            throw Restart.Reason.LONG_WORK.restart();
        }
        suspension
                .part(LongRead.class, () -> new LongRead(services, call, job, command, suspension))
                .step(call.reply());
    }

    private void step(ReplyWriter out) {
        if (!isStarted) {
            throw suspension.suspend(() -> {
                isStarted = true;
                threads.start(this::run);
            });
        }
        suspension.drop(LongRead.class);
        String reason = abortion;
        if (reason != null) {
            throw new ScriptAbort(reason);
        }
        if (failure instanceof Error thrown) {
            throw thrown;
        }
        if (failure instanceof RuntimeException thrown) {
            throw thrown;
        }
        out.raw(result, 0, result.length);
    }

    private void run() {
        try {
            read(LongScript.runnerOfThread(services).call);
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        threads.leave(this);
        if (!isAbandoned) {
            suspension.comeBack();
        }
    }

    private void read(Call call) {
        Execution execution = call.execution();
        call.job(deputy);
        call.messages(new StagedMessages());
        call.startClock();
        try {
            boolean ignored = execution.begin(deputyState);
            execution.attach(suspension);
            call.begin(command, request, reply, deputy.caller().database()).run(command);
            result = reply.takeBytes();
        } finally {
            reply.release();
            execution.detach();
            call.job(null);
        }
    }

    private void abandon() {
        isAbandoned = true;
        abort("ERR the transaction was given up");
        if (!isStarted) {
            threads.leave(this);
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
        return false;
    }

    @Override
    public long elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
