package io.ringtail.server.job.script;

import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.cluster.fetch.ScriptFindings;
import io.ringtail.cluster.view.Pause;
import io.ringtail.cluster.view.Reroute;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.engine.record.Key;
import io.ringtail.lua.ScriptException;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandException;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.QueuedTransaction;
import io.ringtail.server.job.run.RunContext;
import io.ringtail.server.job.run.ScriptAbort;
import io.ringtail.server.script.QuickBudget;
import io.ringtail.server.script.Scripts;

/**
 * Runs the scripts of one thread: each first as a {@link QuickScript}, and if that gives up as a
 * {@link LongScript}. Confined to the thread.
 */
public final class ScriptRuns {
    /** A quick script starts again for each record that it misses. A long one repeats only the command. */
    private static final int FETCHES_MAX = 8;

    private final RunContext context;
    private final ScriptContext here;
    private final Call call;
    private final Scripts scripts;
    private final StagedMessages ownMessages;
    private final QuickBudget quickBudget;
    private long beganNanos;
    private int runsInAttempt;

    public ScriptRuns(RunContext context) {
        this.context = context;
        here = new ScriptContext(context);
        call = context.call();
        scripts = context.services().scripts();
        quickBudget = scripts.newQuickBudget();
        ownMessages = call.messages();
    }

    /** A job, and any that follow it, have entered the exclusive section. */
    public void beginGroup() {
        runsInAttempt = 0;
    }

    /** One of these jobs has scripts, or a command for the background. */
    public void beginJob(Job job) {
        call.execution().guardKeys();
        beganNanos = call.clockNanos();
        quickBudget.begin(beganNanos);
        Suspension suspension = job.client().suspension();
        if (suspension != null) {
            if (!suspension.has(StagedMessages.class)) {
                keepNamedKeysAlive(job, suspension);
            }
            call.messages(suspension.part(StagedMessages.class, () -> {
                StagedMessages kept = new StagedMessages();
                kept.begin(context.services().messaging().eventFlags());
                return kept;
            }));
        }
    }

    /** So a reader that sees one of them expire cannot make the job start again. */
    private void keepNamedKeysAlive(Job job, Suspension suspension) {
        QueuedTransaction queued = job.queued();
        for (int i = 0; i < (queued == null ? 1 : queued.count()); i++) {
            Request request = queued == null ? job.request() : queued.request(i);
            KeyPositions.forEach(queued == null ? job.command() : queued.command(i), request, index -> {
                if (request.size(index) <= Key.MAX_USER_KEY_SIZE) {
                    // A token does not depend on the database.
                    suspension.keepAlive(
                            call.otherKey().set(0, request.array(), request.offset(index), request.size(index)));
                }
            });
        }
    }

    public void endGroup() {
        call.messages(ownMessages);
    }

    /** Whether a script has begun long after a moment: the client's next requests should let others go first. */
    public boolean isLateAfter(long startNanos) {
        return runsInAttempt > 0 && quickBudget.isLong(beganNanos - startNanos);
    }

    /** Runs the handler of the command that has begun in the exclusive section. */
    public void handle(Job job, Command command) {
        if (command.has(CommandFlag.SCRIPT)) {
            run(job, command);
        } else if (BackgroundRun.hasCommand(job) || !runHere(command)) {
            BackgroundRun.runCommand(context, job, command);
        }
    }

    /** Returns false, with nothing done, if the command has to run in the background. */
    private boolean runHere(Command command) {
        int mark = call.reply().mark();
        int published = call.messages().count();
        try {
            call.run(command);
            return true;
        } catch (Restart e) {
            if (e.cause() != Rerun.BACKGROUND) {
                throw e;
            }
            context.rollBack(Savepoint.COMMAND, published);
            call.reply().rollback(mark);
            return false;
        }
    }

    private void run(Job job, Command command) {
        Suspension suspension = job.client().suspension();
        runsInAttempt++;
        ScriptCalls script = suspension == null
                ? new QuickScript(job, command, invocation(command))
                : suspension.part(
                        LongScript.class, () -> new LongScript(here, job, command, invocation(command), suspension));
        try {
            if (script instanceof LongScript slow) {
                slow.step(here);
                announce(slow);
            } else {
                runQuickly(job, script);
            }
        } catch (Restart e) {
            throw e;
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            throw new ScriptAbort(context.errorOf(command, e));
        }
    }

    private Invocation invocation(Command command) {
        try {
            return Invocation.of(scripts, command, call);
        } catch (ScriptException e) {
            throw new CommandException(e.getMessage());
        }
    }

    private void runQuickly(Job job, ScriptCalls quick) {
        try {
            if (!scripts.isWarm() || quickBudget.isSpent(call.clockNanos())) {
                throw Pause.WORKER.restart();
            }
            String error =
                    quick.invocation.run(here.interpreter(), scripts.cache(), quick.request, quick, call.reply());
            quick.ended(here, error);
        } catch (Restart e) {
            ScriptFindings found = job.client().findings().scripts();
            boolean isLong = e.cause() == Pause.WORKER || e.cause() == Rerun.BACKGROUND;
            if (isLong || (e.cause() == Reroute.FETCH && found.countFetch() > FETCHES_MAX)) {
                job.client().findings().note(Finding.IN_BACKGROUND);
            }
            throw isLong ? Rerun.LONG_WORK.restart() : e;
        } finally {
            announce(quick);
        }
    }

    private void announce(ScriptCalls script) {
        if (script.invocation.isNew()) {
            scripts.replyWhenAnnounced(call);
        }
    }

    /**
     * A script that runs in the exclusive section, as any command does. It gives up when it takes long or would wait
     * for the disk, and then starts again as a {@link LongScript}.
     */
    private final class QuickScript extends ScriptCalls {
        private static final long STEPS_MAX = 100_000;

        QuickScript(Job job, Command command, Invocation invocation) {
            super(here, job, command, invocation, call.request());
        }

        @Override
        byte[] carryOut(Command command, Request called, int protocolVersion) {
            quickBudget.countCommand();
            boolean mayTakeLong = command.has(CommandFlag.WORKER) || command.has(CommandFlag.COMPUTES);
            giveUpIf(mayTakeLong || quickBudget.isSpent(here.call.clockNanos()));
            return stage(here, command, called, protocolVersion);
        }

        @Override
        public void progress(long steps) {
            giveUpIf(steps > STEPS_MAX || quickBudget.isSpent(System.nanoTime()));
        }

        private static void giveUpIf(boolean isLong) {
            if (isLong) {
                throw Pause.WORKER.restart();
            }
        }

        @Override
        public long randomSeed() {
            // The random numbers of the scripts of one attempt differ.
            return findings.randomSeed + runsInAttempt;
        }
    }
}
