package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.ScriptAttempts;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.lua.Interpreter;
import io.ringtail.lua.ScriptException;
import io.ringtail.protocol.BufferMemory;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.job.Job;
import io.ringtail.server.script.QuickBudget;
import io.ringtail.server.script.Scripts;
import org.jspecify.annotations.Nullable;

/**
 * Runs the scripts of one {@link Runner}: each first as a {@link QuickScript}, and if that gives up as a
 * {@link LongScript}. Confined to the runner's thread.
 */
final class ScriptRuns {
    /** A quick script starts again for each record that it misses. A long one repeats only the command. */
    private static final int FETCHES_MAX = 8;

    /** For the commands that scripts call. */
    final ReplyWriter replies;

    private final Runner runner;
    private final Call call;
    private final Scripts scripts;
    private final Plan plan;
    private final StagedMessages ownMessages;
    private final QuickBudget quickBudget;
    private @Nullable Interpreter interpreter;
    private long beganNanos;
    private long elsewhereNanos;
    private int runsInAttempt;

    ScriptRuns(Runner runner, Call call, Scripts scripts) {
        this.runner = runner;
        this.call = call;
        this.scripts = scripts;
        quickBudget = scripts.newQuickBudget();
        plan = new Plan(call);
        ownMessages = call.messages();
        replies = new ReplyWriter(new BufferMemory() {
            private long heldBytes;

            @Override
            public @Nullable String refusal(long bytes) {
                call.checkReplySize(heldBytes + bytes);
                return null;
            }

            @Override
            public void add(long bytes) {
                heldBytes += bytes;
            }
        });
    }

    Interpreter interpreter() {
        if (interpreter == null) {
            interpreter = scripts.newInterpreter();
        }
        return interpreter;
    }

    /** A job, and any that follow it, have entered the exclusive section. */
    void beginGroup() {
        runsInAttempt = 0;
    }

    /** One of these jobs has scripts. */
    void beginJob(Job job) {
        call.execution().guardKeys();
        beganNanos = call.clockNanos();
        quickBudget.begin(beganNanos);
        Suspension suspension = job.client().suspension();
        if (suspension != null) {
            call.messages(suspension.part(StagedMessages.class, () -> {
                StagedMessages kept = new StagedMessages();
                kept.begin(runner.services.messaging().eventFlags());
                return kept;
            }));
        }
    }

    void endGroup() {
        call.messages(ownMessages);
    }

    /** Has the keys of a command fetched together, so that its handler does not start again for each. */
    void expectKeys(Command command, Request called, int database) {
        if (call.execution().isDistributed() && plan.begin().addKeys(command, called, database).size() > 1) {
            call.data().expect(plan.keys(), plan.size());
        }
    }

    int runsInAttempt() {
        return runsInAttempt;
    }

    /** Whether a script has begun long after a moment: the client's next requests should let others go first. */
    boolean isLateAfter(long startNanos) {
        return runsInAttempt > 0 && quickBudget.isLong(beganNanos - startNanos);
    }

    void tookElsewhere(long nanos) {
        elsewhereNanos = nanos;
    }

    /** How long the script that has just ended ran on its own thread. */
    long takeElsewhereNanos() {
        long nanos = elsewhereNanos;
        elsewhereNanos = 0;
        return nanos;
    }

    /** In place of the handler of a {@link CommandFlag#SCRIPT}. */
    void run(Job job, Command command) {
        Suspension suspension = job.client().suspension();
        runsInAttempt++;
        ScriptCalls script = suspension == null
                ? new QuickScript(runner, job, command, invocation(command), quickBudget)
                : suspension.part(
                        LongScript.class, () -> new LongScript(runner, job, command, invocation(command), suspension));
        try {
            switch (script) {
                case QuickScript quick -> runQuickly(job, quick);
                case LongScript slow -> {
                    slow.step(runner);
                    announce(slow);
                }
            }
        } catch (Restart e) {
            throw e;
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            throw new ScriptAbort(runner.errorOf(command, e));
        }
    }

    private Invocation invocation(Command command) {
        try {
            return Invocation.of(scripts, command, call);
        } catch (ScriptException e) {
            throw new CommandException(e.getMessage());
        }
    }

    private void runQuickly(Job job, QuickScript quick) {
        try {
            if (!scripts.isWarm() || quickBudget.isSpent(call.clockNanos())) {
                throw Restart.Reason.WORKER.restart();
            }
            String error = quick.invocation.run(interpreter(), scripts.cache(), quick.request, quick, call.reply());
            quick.ended(runner, error);
        } catch (Restart e) {
            ScriptAttempts attempts = job.client().attempt.scripts();
            attempts.isLong = e.reason() == Restart.Reason.WORKER
                    || (e.reason() == Restart.Reason.FETCH && ++attempts.fetches > FETCHES_MAX);
            throw e.reason() == Restart.Reason.WORKER ? Restart.Reason.LONG_WORK.restart() : e;
        } finally {
            announce(quick);
        }
    }

    private void announce(ScriptCalls script) {
        if (script.invocation.isNew()) {
            scripts.replyWhenAnnounced(call);
        }
    }
}
