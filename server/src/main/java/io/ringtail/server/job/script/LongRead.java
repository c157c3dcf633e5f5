package io.ringtail.server.job.script;

import io.ringtail.cluster.view.Restart;
import io.ringtail.cluster.view.Suspension;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.RunContext;

/**
 * A read under locks that is too long for an event loop: {@code KEYS} in a cluster's transaction, or a walk that a
 * writer has torn. It runs on a script thread while its job is {@linkplain Suspension suspended}, and sees what the
 * commands before it have staged.
 */
public final class LongRead {
    private LongRead() {}

    /** In place of the handler of the command that has begun. Returns only when the reply is written. */
    public static void step(RunContext here, Job job, Command command) {
        Suspension suspension = job.client().suspension();
        if (suspension == null) {
            job.client().findings().scripts().takesLong();
            throw Restart.Reason.LONG_WORK.restart();
        }
        BackgroundRun background = suspension.part(
                BackgroundRun.class,
                () -> new BackgroundRun(
                        here,
                        job,
                        suspension,
                        BackgroundRun.Kind.READ,
                        here.call().request(),
                        read(command)));
        if (background.isStarted()) {
            // A read hands nothing over, so it has ended. The transaction may go on even if the read has failed.
            suspension.drop(BackgroundRun.class);
        }
        boolean ignored = background.step(here.call().reply());
    }

    private static BackgroundRun.Work read(Command command) {
        return (run, there, reply) -> {
            Call call = there.call;
            call.startClock();
            try {
                run.attach(call.execution());
                call.begin(command, run.request(), reply, call.caller().database())
                        .run(command);
            } finally {
                call.execution().detach();
            }
        };
    }
}
