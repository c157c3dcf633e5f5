package io.ringtail.server.command.path;

import io.ringtail.cluster.execution.Restart;
import io.ringtail.protocol.Request;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;

/**
 * A script that runs in the exclusive section, as any command does. It gives up when it takes long or would wait for
 * the disk, and then starts again as a {@link LongScript}. Confined to its thread.
 */
final class QuickScript extends ScriptCalls {
    private static final long STEPS_MAX = 100_000;

    private final Runner runner;
    private final long deadlineNanos;

    QuickScript(Runner runner, Command command, Invocation invocation, long deadlineNanos) {
        super(runner, command, invocation, runner.call.request());
        this.runner = runner;
        this.deadlineNanos = deadlineNanos;
    }

    @Override
    byte[] carryOut(Command command, Request called, int protocolVersion) {
        giveUpIf(command.has(CommandFlag.WORKER) || runner.call.clockNanos() - deadlineNanos > 0);
        return stage(runner, command, called, protocolVersion);
    }

    @Override
    public void progress(long steps) {
        giveUpIf(steps > STEPS_MAX || System.nanoTime() - deadlineNanos > 0);
    }

    private static void giveUpIf(boolean isLong) {
        if (isLong) {
            throw Restart.Reason.WORKER.restart();
        }
    }

    @Override
    public long randomSeed() {
        return client.state().attempt.scripts().randomSeed + runner.scripts.runsInAttempt();
    }
}
