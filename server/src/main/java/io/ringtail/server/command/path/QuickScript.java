package io.ringtail.server.command.path;

import io.ringtail.cluster.view.Restart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Job;
import io.ringtail.server.script.QuickBudget;

/**
 * A script that runs in the exclusive section, as any command does. It gives up when it takes long or would wait for
 * the disk, and then starts again as a {@link LongScript}. Confined to its thread.
 */
final class QuickScript extends ScriptCalls {
    private static final long STEPS_MAX = 100_000;

    private final Runner runner;
    private final QuickBudget budget;

    QuickScript(Runner runner, Job job, Command command, Invocation invocation, QuickBudget budget) {
        super(runner, job, command, invocation, runner.call.request());
        this.runner = runner;
        this.budget = budget;
    }

    @Override
    byte[] carryOut(Command command, Request called, int protocolVersion) {
        budget.countCommand();
        giveUpIf(command.has(CommandFlag.WORKER) || budget.isSpent(runner.call.clockNanos()));
        return stage(runner, command, called, protocolVersion);
    }

    @Override
    public void progress(long steps) {
        giveUpIf(steps > STEPS_MAX || budget.isSpent(System.nanoTime()));
    }

    private static void giveUpIf(boolean isLong) {
        if (isLong) {
            throw Restart.Reason.WORKER.restart();
        }
    }

    @Override
    public long randomSeed() {
        return attempts.randomSeed + runner.scripts.runsInAttempt();
    }
}
