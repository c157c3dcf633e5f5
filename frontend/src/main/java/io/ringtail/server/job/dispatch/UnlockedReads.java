package io.ringtail.server.job.dispatch;

import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.view.Pause;
import io.ringtail.server.command.Command;
import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.command.KeyPositions;
import io.ringtail.server.command.NamedElements;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.run.Plan;

/**
 * Sees to it that a read of several records shows one moment, although it takes no lock. The read is checked
 * afterwards. If a writer has come in between, it runs again and keeps writers out. Stateless.
 *
 * <p>An event loop of a cluster has {@link io.ringtail.cluster.strict.SnapshotCheck} instead.
 */
final class UnlockedReads {
    private UnlockedReads() {}

    static void begin(Execution execution, Job job) {
        execution.readCheck.forgetPointer();
        if (execution.mayBlock() && readsSeveralRecords(job)) {
            execution.readCheck.noteVersions();
        }
    }

    /** The handler has ended. Returns false if the job has to run again at once, and restarts it if later. */
    static boolean end(Execution execution, Job job) {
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
            boolean needsLoop =
                    execution.isDistributed() && job.command().name().equals("sort_ro");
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
