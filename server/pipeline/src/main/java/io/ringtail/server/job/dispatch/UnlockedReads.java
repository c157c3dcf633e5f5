package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Pause;
import io.ringtail.server.command.Call;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.Plan;

/** Runs the commands that take no lock. One for each thread that runs jobs; confined to it. */
record UnlockedReads(Call call, Execution execution) {
    /** Returns false if the job has to run again at once. */
    boolean run(Job job) {
        try {
            execution.readCheck.begin(execution.mayBlock() && readsSeveralRecords(job));
            call.run(job.command());
            if (!showsOneMoment(job)) {
                return false;
            }
        } finally {
            execution.endUnlockedRead();
        }
        execution.endReading();
        return true;
    }

    /**
     * Sees to it that a read of several records shows one moment, although it has taken no lock. If a writer has come
     * in between, it runs again and keeps writers out. An event loop of a cluster has {@link
     * io.ringtail.cluster.strict.SnapshotCheck} instead.
     *
     * @return false if the job has to run again at once; it is restarted if later
     */
    private boolean showsOneMoment(Job job) {
        if (!execution.mayBlock()) {
            boolean isTorn = (execution.readCheck.hasMetWriter() && readsSeveralRecords(job))
                    || execution.readCheck.hasPointerMoved();
            if (isTorn) {
                job.findings().lockReads();
            }
            return !isTorn;
        }
        if (!execution.readCheck.areVersionsUnchanged() || execution.readCheck.hasPointerMoved()) {
            // Only an event loop can borrow the locks of the keys that patterns name.
            boolean needsLoop = execution.isDistributed() && job.command().has(CommandFlag.READS_BY_PATTERN);
            if (needsLoop) {
                job.findings().lockReads();
            } else {
                job.findings().lockWalk();
            }
            throw Pause.LATER.restart();
        }
        return true;
    }

    /** Commands with a cursor are not among them: they promise no moment. */
    private static boolean readsSeveralRecords(Job job) {
        Command command = job.command();
        NamedElements named = command.elements();
        return job.isRead()
                && KeyPositions.hasKeys(command)
                && (!Plan.hasOneKey(command)
                        || command.has(CommandFlag.WALKS)
                        || command.has(CommandFlag.PICKS)
                        || (named != null && named.count(job.request()) > 1));
    }
}
