package io.ringtail.server.job.script;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.engine.record.Stripes;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.Preparation;
import io.ringtail.server.job.run.ScriptAbort;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A script that runs on a thread of its own, as a {@link BackgroundRun}.
 *
 * <p>On a node alone that thread runs the script's commands, and holds the exclusive section only for each one that
 * writes. In a cluster only an event loop can lock, fetch and write. So the thread hands such a command to the client's
 * loop, which runs the script's own command again and gets to {@link #step}. The last step commits.
 *
 * <p>Belongs to the thread that has the suspension.
 */
final class LongScript extends ScriptCalls {
    private record HandedOver(Command command, Request called, int protocolVersion) {}

    private final BackgroundRun background;
    private final Suspension suspension;
    private final long randomSeed;

    private @Nullable LongConsumer yieldPoint;
    private @Nullable HandedOver handedOver;

    /** To the command that was handed over, or has run in the background; null if it is too long for the loop. */
    private byte @Nullable [] answer;

    /** Whether the loop has left the command that was handed over to the background. */
    private boolean isForBackground;

    private @Nullable String error;

    LongScript(ScriptContext here, Job job, Command command, Invocation invocation, Suspension suspension) {
        super(here, job, command, invocation, here.call.request().copy());
        this.suspension = suspension;
        randomSeed = findings.randomSeed
                + suspension.part(AtomicLong.class, AtomicLong::new).incrementAndGet();
        BackgroundRun.Kind kind =
                invocation.function() == null ? BackgroundRun.Kind.SCRIPT : BackgroundRun.Kind.FUNCTION;
        background = new BackgroundRun(here.run, job, suspension, kind, request, (_, there, out) -> run(there, out));
    }

    // ---- the client's thread

    /** Goes on as far as this thread can. Returns only when the script has ended and its reply is written. */
    void step(ScriptContext here) {
        if (!background.step(here.call.reply())) {
            answer = answerOnLoop(here, Objects.requireNonNull(handedOver));
            throw background.handBack();
        }
        background.end(here.run, LongScript.class);
        ended(here, error);
    }

    private byte @Nullable [] answerOnLoop(ScriptContext here, HandedOver asked) {
        try {
            return stage(here, asked.command, asked.called, asked.protocolVersion);
        } catch (Restart e) {
            isForBackground = e.cause() == Rerun.BACKGROUND;
            if (e.cause() != Pause.WORKER && !isForBackground) {
                throw e;
            }
            return null;
        }
    }

    // ---- the script's thread

    private ScriptContext there() {
        return ScriptContext.ofScriptThread(services);
    }

    private void run(ScriptContext there, ReplyWriter reply) {
        error = invocation.run(there.interpreter(), services.scripts().cache(), request, this, reply);
    }

    @Override
    public ByteBuffer call(Request called, int protocolVersion) {
        progress(0);
        countCalls(there());
        return super.call(called, protocolVersion);
    }

    @Override
    byte[] carryOut(Command command, Request called, int protocolVersion) {
        boolean writes = command.has(CommandFlag.WRITE);
        boolean suitsLoop = command.usesNamedKeysOnly() && !command.has(CommandFlag.COMPUTES);
        if (suspension.isDistributed() && (writes || suitsLoop)) {
            isForBackground = false;
            handedOver = new HandedOver(command, called, protocolVersion);
            background.handOver();
            if (answer != null) {
                return answer;
            }
            if (isForBackground) {
                return runInBackground(there(), command, called, protocolVersion);
            }
            if (writes) {
                throw new ScriptAbort("ERR " + command.fullName() + " takes too long for a script of a cluster");
            }
        }
        while (true) {
            try {
                return attempt(there(), command, called, protocolVersion);
            } catch (Restart e) {
                if (e.cause() == Rerun.BACKGROUND) {
                    return runInBackground(there(), command, called, protocolVersion);
                }
                if (e.cause() != Rerun.LONG_WORK) {
                    throw e;
                }
            }
        }
    }

    private byte[] runInBackground(ScriptContext here, Command command, Request called, int protocolVersion) {
        background.inBackground(here.call, () -> answer = stage(here, command, called, protocolVersion));
        return Objects.requireNonNull(answer);
    }

    private byte[] attempt(ScriptContext here, Command command, Request called, int protocolVersion) {
        Execution execution = here.call.execution();
        boolean hasEntered = false;
        long afterHlc = -1;
        here.call.startClock();
        try {
            background.attach(execution);
            if (command.has(CommandFlag.WRITE)) {
                here.call.begin(command, called, here.replies, database());
                Preparation.prepare(here.call, command, null);
                hasEntered = execution.enter(Stripes.ALL);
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
        if (nowNanos - background.startNanos() > limitMillis * 1_000_000) {
            background.abort(
                    "ERR the script was ended after " + limitMillis + " ms (script-time-limit);"
                            + " it has changed nothing");
        }
        background.checkNotAborted();
        if (yieldPoint == null) {
            yieldPoint = services.scripts().threads().scheduler().newYieldPoint();
        }
        yieldPoint.accept(nowNanos);
    }

    @Override
    public long randomSeed() {
        return randomSeed;
    }
}
