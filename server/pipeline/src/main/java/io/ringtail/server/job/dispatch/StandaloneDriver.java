package io.ringtail.server.job.dispatch;

import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.command.Taking;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.Blocked;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.Origin;
import io.ringtail.server.job.run.Plan;
import io.ringtail.server.job.transaction.SplitTransaction;

/** A single node runs each job at once, and has no queues. */
record StandaloneDriver(Runner runner, LocalRuns local) implements JobDriver {
    @Override
    public JobState queueAt(Job job, int slot) {
        return Wait.BEHIND;
    }

    @Override
    public JobState run(Job job, ReplyWriter reply) {
        local.announce(job);
        if (job.queued() != null && SplitTransaction.isNeededAlone(job)) {
            return local.split(job, reply);
        }
        JobState state = LocalRuns.mayWait(job) ? runOrWait(job, reply) : local.runHere(job, job.origin(), reply);
        if (runner.call.execution().overlay.hasDeferred() && mayBeAwaited(job)) {
            // As in Redis, waiting clients are served before the next command.
            runner.section.leave();
        }
        return state;
    }

    private boolean mayBeAwaited(Job job) {
        return !runner.services.waiting().isEmpty()
                && (!Plan.hasOneKey(job.command()) || runner.services.waiting().hasLines(LocalRuns.firstSlot(job)));
    }

    private JobState runOrWait(Job job, ReplyWriter reply) {
        int mark = reply.mark();
        long beginNanos = runner.call.clockNanos();
        JobState state = local.runHere(job, Origin.TRY, reply);
        if (state == JobState.ANSWERED && Taking.isNothing(reply.mark() - mark)) {
            reply.rollback(mark);
            return new Blocked.Tried();
        }
        if (state == JobState.ANSWERED) {
            runner.statistics.logIfSlow(job.caller(), job.request(), runner.call.clockNanos() - beginNanos);
        }
        return state == Wait.FOR_WORKER ? new Blocked.Untried() : state;
    }
}
