package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.ClientState;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.command.service.Services;
import io.ringtail.server.job.Job;
import io.ringtail.server.script.GivingWay;
import io.ringtail.server.script.ScriptThreads;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A script that runs on a thread of its own while its command is {@linkplain Suspension suspended}.
 *
 * <p>On a node alone that thread runs the script's commands, and holds the exclusive section only for each one that
 * writes. In a cluster only an event loop can lock, fetch and write. So the thread hands such a command to the client's
 * loop, which runs the script's own command again and gets to {@link #step}. The last step commits.
 *
 * <p>Belongs to the thread that has the suspension, except for the methods of {@link ScriptThreads.Running}.
 */
final class LongScript extends ScriptCalls implements ScriptThreads.Running {
    /** What a script thread runs commands with. Such a thread belongs to one server. */
    private static final ThreadLocal<@Nullable Runner> RUNNERS = new ThreadLocal<>();

    private record HandedOver(Command command, Request called, int protocolVersion) {}

    private final ScriptThreads threads;
    private final Suspension suspension;
    private final StagedMessages messages;
    private final ReplyWriter reply = new ReplyWriter();
    private final Semaphore handedBack = new Semaphore(0);
    private final long startNanos = System.nanoTime();
    private final long randomSeed;

    /** Stands for the client on the script's thread, because the client may go at any time. */
    private final Job deputy;
    private final ClientState deputyState;

    private boolean isStarted;
    private @Nullable GivingWay givingWay;
    private @Nullable HandedOver handedOver;

    /** To the command that was handed over; null if it is too long for the loop. */
    private byte @Nullable [] answer;

    private byte @Nullable [] result;
    private @Nullable String error;
    private @Nullable Throwable failure;
    private volatile @Nullable String abortion;
    private volatile boolean isAbandoned;

    LongScript(Runner runner, Job job, Command command, Invocation invocation, Suspension suspension) {
        super(runner, job, command, invocation, runner.call.request().copy());
        this.suspension = suspension;
        threads = services.scripts().threads();
        messages = runner.call.messages();
        reply.protocolVersion(runner.call.reply().protocolVersion());
        randomSeed = attempts.randomSeed
                + suspension.part(AtomicLong.class, AtomicLong::new).incrementAndGet();
        deputy = job.deputy(request, database());
        deputyState = job.client().deputy();
        if (!threads.enter(this)) {
            throw Restart.Reason.BUSY.restart();
        }
        suspension.whenEnded(this::abandon);
    }

    // ---- the client's thread

    /** Goes on as far as this thread can. Returns only when the script has ended and its reply is written. */
    void step(Runner runner) {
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
        if (result == null) {
            answer = answerOnLoop(runner, Objects.requireNonNull(handedOver));
            throw suspension.suspend(handedBack::release);
        }
        suspension.drop(LongScript.class);
        runner.call.reply().raw(result, 0, result.length);
        runner.scripts.tookElsewhere(System.nanoTime() - startNanos);
        ended(runner, error);
    }

    private byte @Nullable [] answerOnLoop(Runner runner, HandedOver asked) {
        try {
            return stage(runner, asked.command, asked.called, asked.protocolVersion);
        } catch (Restart e) {
            if (e.reason() != Restart.Reason.WORKER) {
                throw e;
            }
            return null;
        }
    }

    private void abandon() {
        isAbandoned = true;
        abort("ERR the script was given up");
        handedBack.release();
        if (!isStarted) {
            threads.leave(this);
        }
    }

    // ---- the script's thread

    private Runner runner() {
        return runnerOfThread(services);
    }

    /** Only on a script thread. */
    static Runner runnerOfThread(Services services) {
        Runner runner = RUNNERS.get();
        if (runner == null) {
            runner = new Dispatcher(services, services.scripts().threads().own(services.data().workerExecution()))
                    .runner();
            RUNNERS.set(runner);
        }
        return runner;
    }

    private void run() {
        Call call = null;
        try {
            call = runner().call;
            call.job(deputy);
            call.messages(messages);
            error = invocation.run(runner().scripts.interpreter(), services.scripts().cache(), request, this, reply);
            result = reply.takeBytes();
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        if (call != null) {
            call.job(null);
            call.messages(new StagedMessages());
        }
        threads.leave(this);
        if (!isAbandoned) {
            suspension.comeBack();
        }
    }

    @Override
    public ByteBuffer call(Request called, int protocolVersion) {
        progress(0);
        countCalls(runner());
        return super.call(called, protocolVersion);
    }

    @Override
    byte[] carryOut(Command command, Request called, int protocolVersion) {
        boolean writes = command.has(CommandFlag.WRITE);
        if (suspension.isDistributed() && (writes || command.usesNamedKeysOnly())) {
            handedOver = new HandedOver(command, called, protocolVersion);
            suspension.comeBack();
            handedBack.acquireUninterruptibly();
            checkNotAborted();
            if (answer != null) {
                return answer;
            }
            if (writes) {
                throw new ScriptAbort("ERR " + command.fullName() + " takes too long for a script of a cluster");
            }
        }
        while (true) {
            try {
                return attempt(runner(), command, called, protocolVersion);
            } catch (Restart e) {
                if (e.reason() != Restart.Reason.LONG_WORK) {
                    throw e;
                }
            }
        }
    }

    private byte[] attempt(Runner here, Command command, Request called, int protocolVersion) {
        Execution execution = here.call.execution();
        boolean hasEntered = false;
        long afterHlc = -1;
        here.call.startClock();
        try {
            boolean ignored = execution.begin(deputyState);
            execution.attach(suspension);
            if (command.has(CommandFlag.WRITE)) {
                here.call.begin(command, called, here.scripts.replies, database());
                Preparation.prepare(here.call, command, null);
                hasEntered = execution.enter();
                afterHlc = tracker != null && tracker.noLoop ? services.messaging().tracking().writes(tracker) : -1;
                execution.admit(false);
            }
            return stage(here, command, called, protocolVersion);
        } finally {
            if (tracker != null && afterHlc >= 0) {
                services.messaging().tracking().wrote(tracker, afterHlc);
            }
            if (hasEntered) {
                boolean ignored = execution.exit();
            }
            execution.detach();
        }
    }

    @Override
    public void progress(long steps) {
        long nowNanos = System.nanoTime();
        long limitMillis = services.scripts().timeLimitMillis();
        if (nowNanos - startNanos > limitMillis * 1_000_000) {
            abort("ERR the script was ended after " + limitMillis + " ms (script-time-limit); it has changed nothing");
        }
        checkNotAborted();
        if (givingWay == null) {
            givingWay = new GivingWay();
        }
        givingWay.maybeGiveWay(nowNanos);
    }

    @Override
    public long randomSeed() {
        return randomSeed;
    }

    // ---- any thread

    private void checkNotAborted() {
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
        return invocation.function() != null;
    }

    @Override
    public long elapsedMillis() {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }
}
