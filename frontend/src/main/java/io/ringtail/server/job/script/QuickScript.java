package io.ringtail.server.job.script;

import io.ringtail.cluster.view.Pause;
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

    private final ScriptContext here;
    private final QuickBudget budget;
    private final int runNumber;

    /** @param runNumber makes the random numbers of the scripts of one attempt differ */
    QuickScript(
            ScriptContext here, Job job, Command command, Invocation invocation, QuickBudget budget, int runNumber) {
        super(here, job, command, invocation, here.call.request());
        this.here = here;
        this.budget = budget;
        this.runNumber = runNumber;
    }

    @Override
    byte[] carryOut(Command command, Request called, int protocolVersion) {
        budget.countCommand();
        giveUpIf(command.has(CommandFlag.WORKER) || budget.isSpent(here.call.clockNanos()));
        return stage(here, command, called, protocolVersion);
    }

    @Override
    public void progress(long steps) {
        giveUpIf(steps > STEPS_MAX || budget.isSpent(System.nanoTime()));
    }

    private static void giveUpIf(boolean isLong) {
        if (isLong) {
            throw Pause.WORKER.restart();
        }
    }

    @Override
    public long randomSeed() {
        return findings.randomSeed + runNumber;
    }
}
