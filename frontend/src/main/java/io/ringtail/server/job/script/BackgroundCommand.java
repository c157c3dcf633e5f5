package io.ringtail.server.job.script;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.BulkWrites;
import io.ringtail.cluster.view.Rerun;
import io.ringtail.cluster.view.Savepoint;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.StagedMessages;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.RunContext;

/**
 * A command under locks that is too long for an event loop: one that stores or removes many elements, {@code KEYS} in
 * a cluster's transaction, or a walk that a writer has torn. It runs on a script thread while its job is
 * {@linkplain Suspension suspended}. It sees what the commands before it have staged, and stages its changes beside
 * those. See {@link BulkWrites}.
 */
public final class BackgroundCommand {
    private BackgroundCommand() {}

    /** Whether the command that has begun is under way on a script thread, or has ended there. */
    static boolean hasLeft(Job job) {
        Suspension suspension = job.client().suspension();
        return suspension != null && suspension.has(BackgroundRun.class);
    }

    /** In place of the handler of the command that has begun. Returns only when the reply is written. */
    public static void step(RunContext here, Job job, Command command) {
        Suspension suspension = job.client().suspension();
        if (suspension == null) {
            job.client().findings().goToBackground();
            throw Rerun.LONG_WORK.restart();
        }
        Call call = here.call();
        BackgroundRun.Kind kind = command.has(CommandFlag.WRITE) ? BackgroundRun.Kind.WRITE : BackgroundRun.Kind.READ;
        BackgroundRun background = suspension.part(
                BackgroundRun.class,
                () -> new BackgroundRun(
                        here, job, suspension, kind, call.request().copy(), work(command, call.messages())));
        if (background.isStarted()) {
            // It hands nothing over, so it has ended. The transaction may go on even if the command has failed.
            suspension.drop(BackgroundRun.class);
            here.tookElsewhere(System.nanoTime() - background.startNanos());
        }
        boolean ignored = background.step(call.reply());
    }

    private static BackgroundRun.Work work(Command command, StagedMessages messages) {
        return (run, there, reply) -> {
            Call call = there.call;
            Execution execution = call.execution();
            call.startClock();
            call.messages(messages);
            try {
                run.attach(execution);
                call.data().bulk().enterBackground();
                call.begin(command, run.request(), reply, call.caller().database())
                        .run(command);
                call.data().bulk().endCommand();
                execution.keep(Savepoint.COMMAND);
            } finally {
                execution.detach();
            }
        };
    }
}
