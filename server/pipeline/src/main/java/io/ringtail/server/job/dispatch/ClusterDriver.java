package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.JobFindings.Finding;
import io.ringtail.protocol.ReplyWriter;
import io.ringtail.server.job.BusySlots;
import io.ringtail.server.job.Footprint;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState;
import io.ringtail.server.job.JobState.Blocked;
import io.ringtail.server.job.JobState.ForOwner;
import io.ringtail.server.job.JobState.Wait;
import io.ringtail.server.job.transaction.SplitTransaction;

/** In a cluster an event loop finds a job's place. A worker only reads, and waits for the replicas itself. */
record ClusterDriver(
        Execution execution, LocalRuns local, JobPlacement placement, JobRoutes routes, BusySlots busySlots)
        implements JobDriver {
    @Override
    public JobState queueAt(Job job, int slot) {
        JobState state = placement.queueAt(job, slot, false);
        if (!(state instanceof ForOwner leaving)) {
            return state;
        }
        local.announce(job);
        return LocalRuns.mayWait(job) ? new Blocked.TryInLane(leaving) : leaving;
    }

    @Override
    public JobState run(Job job, ReplyWriter reply) {
        if (belongsInGroup(job) && placement.queueAt(job, LocalRuns.firstSlot(job), true) instanceof ForOwner leaving) {
            local.announce(job);
            return leaving;
        }
        local.announce(job);
        if (SplitTransaction.isNeeded(job)) {
            return local.split(job, reply);
        }
        if (LocalRuns.mayWait(job)) {
            return block(job);
        }
        if (execution.mayBlock()) {
            return local.runHere(job, job.origin(), reply);
        }
        JobState state = placement.run(job, reply, Followers.NONE);
        if (state == Wait.BEHIND) {
            routes.noteStall(job);
        }
        return state;
    }

    private JobState block(Job job) {
        Footprint footprint = routes.footprint(job, true);
        if (footprint.mayQueue() && queueAt(job, footprint.slot(0)) instanceof Blocked inLane) {
            return inLane;
        }
        return job.client().pending.isEmpty() ? new Blocked.Untried() : Wait.BEHIND;
    }

    /** Whether a job that could run at once would only be overtaken by other jobs of its slot, or wait for them. */
    private boolean belongsInGroup(Job job) {
        if (!job.isAnnounced()) {
            return routes.meetsOthers(job);
        }
        if (execution.mayBlock() || job.client().isPlaced() || !job.isBriefRead()) {
            return false;
        }
        boolean isProxied = job.findings().has(Finding.PROXIED);
        return job.findings().has(Finding.OUTRUN)
                ? JobRoutes.suitsGroup(job) && (isProxied || routes.isLedHere(job))
                : isProxied && isReadOfBusySlot(job);
    }

    private boolean isReadOfBusySlot(Job job) {
        return !busySlots.isEmpty()
                && job.isRead()
                && JobRoutes.isBriefRead(job.command())
                && routes.isBusy(LocalRuns.firstSlot(job));
    }
}
