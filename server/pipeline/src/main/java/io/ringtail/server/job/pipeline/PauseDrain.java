package io.ringtail.server.job.pipeline;

import io.ringtail.server.command.CommandFlag;
import io.ringtail.server.job.Job;
import io.ringtail.server.job.JobState.Wait;

/** Tells when {@code CLIENT PAUSE} has taken hold of a pipeline. Stateless; called on the pipeline's event loop. */
public final class PauseDrain {

    private PauseDrain() {}

    /** Whether no job can write before it has passed the check for a pause. */
    public static boolean isAtRest(Pipeline pipeline) {
        Job head = pipeline.head();
        return (head == null || pipeline.isFree() || waits(head) || pipeline.blocked.isAtRest())
                && pipeline.lanes.isEmpty()
                && !pipeline.acknowledgesWrites()
                && pipeline.holdsNothing();
    }

    /** The last case is that of the switch-over itself. */
    private static boolean waits(Job job) {
        return job.state() == Wait.POSTPONED
                || (job.state() == Wait.CALLBACK && job.has(CommandFlag.AWAITS) && job.has(CommandFlag.NO_MULTI));
    }
}
